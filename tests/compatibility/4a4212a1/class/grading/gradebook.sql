BEGIN TRANSACTION;
CREATE TABLE alembic_version (version_num VARCHAR(32) NOT NULL);
INSERT INTO "alembic_version" VALUES('e43177bfe90b');
CREATE TABLE assignment (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	duedate DATETIME, 
	course_id VARCHAR(128) NOT NULL, 
	PRIMARY KEY (id), 
	UNIQUE (name), 
	FOREIGN KEY(course_id) REFERENCES course (id)
);
INSERT INTO "assignment" VALUES('6d4e048698ce4ca8b62e1e5a66e88e63','rate-limiter','2026-03-07 22:00:00.000000','reliability');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('74e947ee1b5b4cf3a32b55c152049f39','bucket-burst','796c91aca9c54945b57f50db3c2e5c78','GradeCell');
INSERT INTO "base_cell" VALUES('f472c8d3f81e42379bcd14212cd803ff','bucket-refill','796c91aca9c54945b57f50db3c2e5c78','GradeCell');
INSERT INTO "base_cell" VALUES('a5f0bda2a83143999bb2b62176988dc9','bucket-cap','796c91aca9c54945b57f50db3c2e5c78','GradeCell');
INSERT INTO "base_cell" VALUES('dc9b63e9149c476dbe58279386f1beed','wait-seconds','796c91aca9c54945b57f50db3c2e5c78','GradeCell');
INSERT INTO "base_cell" VALUES('3e411ef3652640469c0f96885629d2d1','limits-reasons','796c91aca9c54945b57f50db3c2e5c78','GradeCell');
INSERT INTO "base_cell" VALUES('ae0ddbfd0b4546bbb87d67aec5be69b4','bucket','796c91aca9c54945b57f50db3c2e5c78','SolutionCell');
INSERT INTO "base_cell" VALUES('b90d8a16bf7b44d199fdd3e63498cd56','wait','796c91aca9c54945b57f50db3c2e5c78','SolutionCell');
INSERT INTO "base_cell" VALUES('d4fdbcd03b2f44a49629101684f03501','limits-reasons','796c91aca9c54945b57f50db3c2e5c78','SolutionCell');
CREATE TABLE comment (
	id VARCHAR(32) NOT NULL, 
	notebook_id VARCHAR(32), 
	cell_id VARCHAR(32), 
	auto_comment TEXT, 
	manual_comment TEXT, 
	PRIMARY KEY (id), 
	UNIQUE (cell_id, notebook_id), 
	FOREIGN KEY(notebook_id) REFERENCES submitted_notebook (id), 
	FOREIGN KEY(cell_id) REFERENCES base_cell (id)
);
INSERT INTO "comment" VALUES('b45e7b1e9dee4acd9458bb4ca731e77a','83f5972b9eaa448c8bf54c25233a7834','ae0ddbfd0b4546bbb87d67aec5be69b4',NULL,NULL);
INSERT INTO "comment" VALUES('0cf21768605e46f9b8bf630d3afe0de0','83f5972b9eaa448c8bf54c25233a7834','b90d8a16bf7b44d199fdd3e63498cd56',NULL,NULL);
INSERT INTO "comment" VALUES('7a5be60d79b646f3b793ee6f4d955d1e','83f5972b9eaa448c8bf54c25233a7834','d4fdbcd03b2f44a49629101684f03501',NULL,NULL);
INSERT INTO "comment" VALUES('17492f3879ee46c5979b75354d170d78','92c15b36cb8441daa416f29dbc09641e','ae0ddbfd0b4546bbb87d67aec5be69b4',NULL,NULL);
INSERT INTO "comment" VALUES('cc7d4ac108724a029ca4cd4b7d3309bd','92c15b36cb8441daa416f29dbc09641e','b90d8a16bf7b44d199fdd3e63498cd56',NULL,NULL);
INSERT INTO "comment" VALUES('4dc80b5cf5b24d3e9461662fe57ca04e','92c15b36cb8441daa416f29dbc09641e','d4fdbcd03b2f44a49629101684f03501',NULL,'Add jitter.

✓ 1/1 Your `rate` and why
✓ 1/1 your `capacity` and why
✓ 1/1 What a rejected client receives
✗ 0/1 what it should do next');
INSERT INTO "comment" VALUES('17300b4052434abc9e354171d634d711','20afd2bc14cc4d4b8ab3fe908eb75233','ae0ddbfd0b4546bbb87d67aec5be69b4',NULL,NULL);
INSERT INTO "comment" VALUES('1ea6bc83a5064721850f880eb5fe2a3a','20afd2bc14cc4d4b8ab3fe908eb75233','b90d8a16bf7b44d199fdd3e63498cd56',NULL,NULL);
INSERT INTO "comment" VALUES('dfa8bc5c3c4342d4a73494884b566c23','20afd2bc14cc4d4b8ab3fe908eb75233','d4fdbcd03b2f44a49629101684f03501',NULL,'Add jitter.

✓ 1/1 Your `rate` and why
✓ 1/1 your `capacity` and why
✓ 1/1 What a rejected client receives
✗ 0/1 what it should do next');
CREATE TABLE course (
	id VARCHAR(128) NOT NULL, 
	PRIMARY KEY (id), 
	UNIQUE (id)
);
INSERT INTO "course" VALUES('reliability');
INSERT INTO "course" VALUES('default_course');
CREATE TABLE grade (
	id VARCHAR(32) NOT NULL, 
	notebook_id VARCHAR(32), 
	cell_id VARCHAR(32), 
	auto_score FLOAT, 
	manual_score FLOAT, 
	extra_credit FLOAT, 
	needs_manual_grade BOOLEAN NOT NULL, 
	PRIMARY KEY (id), 
	UNIQUE (cell_id, notebook_id), 
	FOREIGN KEY(notebook_id) REFERENCES submitted_notebook (id), 
	FOREIGN KEY(cell_id) REFERENCES base_cell (id)
);
INSERT INTO "grade" VALUES('3b7046638ca14441adc465dc0079c802','83f5972b9eaa448c8bf54c25233a7834','74e947ee1b5b4cf3a32b55c152049f39',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('388d7f20234540a78c391874dac6725a','83f5972b9eaa448c8bf54c25233a7834','f472c8d3f81e42379bcd14212cd803ff',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('942f3f78bf0442c1bfd545cedca8e335','83f5972b9eaa448c8bf54c25233a7834','a5f0bda2a83143999bb2b62176988dc9',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('79e16df9c6c243a79c8f13652410dd82','83f5972b9eaa448c8bf54c25233a7834','dc9b63e9149c476dbe58279386f1beed',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('1eb31a8c02184a8d80d1a3d67608f78a','83f5972b9eaa448c8bf54c25233a7834','3e411ef3652640469c0f96885629d2d1',NULL,NULL,NULL,1);
INSERT INTO "grade" VALUES('a7967c5dd49d4869a24e7b6305c93701','92c15b36cb8441daa416f29dbc09641e','74e947ee1b5b4cf3a32b55c152049f39',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c1f7c94c02b745bfafccd00ac44d413b','92c15b36cb8441daa416f29dbc09641e','f472c8d3f81e42379bcd14212cd803ff',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('5fd0632e0cb74d93b8b8149e405c6638','92c15b36cb8441daa416f29dbc09641e','a5f0bda2a83143999bb2b62176988dc9',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('31fe377ef6a34547b0b7037ac29f0db7','92c15b36cb8441daa416f29dbc09641e','dc9b63e9149c476dbe58279386f1beed',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('3b8ad766708848eea1f9d961f363ade7','92c15b36cb8441daa416f29dbc09641e','3e411ef3652640469c0f96885629d2d1',NULL,3.0,NULL,0);
INSERT INTO "grade" VALUES('1eabd21c8c61421caf9e04a09516dd93','20afd2bc14cc4d4b8ab3fe908eb75233','74e947ee1b5b4cf3a32b55c152049f39',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('6ef96db850344978ad731813e2ec7a65','20afd2bc14cc4d4b8ab3fe908eb75233','f472c8d3f81e42379bcd14212cd803ff',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d837f3bc78c84f45b412364e748163f5','20afd2bc14cc4d4b8ab3fe908eb75233','a5f0bda2a83143999bb2b62176988dc9',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('fda5301cab9a48468342ce44bd9614a1','20afd2bc14cc4d4b8ab3fe908eb75233','dc9b63e9149c476dbe58279386f1beed',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('8fcfb17f485147b0a12e7ca8eeb08478','20afd2bc14cc4d4b8ab3fe908eb75233','3e411ef3652640469c0f96885629d2d1',NULL,3.0,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('74e947ee1b5b4cf3a32b55c152049f39',4.0,'code');
INSERT INTO "grade_cells" VALUES('f472c8d3f81e42379bcd14212cd803ff',4.0,'code');
INSERT INTO "grade_cells" VALUES('a5f0bda2a83143999bb2b62176988dc9',4.0,'code');
INSERT INTO "grade_cells" VALUES('dc9b63e9149c476dbe58279386f1beed',4.0,'code');
INSERT INTO "grade_cells" VALUES('3e411ef3652640469c0f96885629d2d1',4.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('796c91aca9c54945b57f50db3c2e5c78','rate-limiter','6d4e048698ce4ca8b62e1e5a66e88e63','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('ae0ddbfd0b4546bbb87d67aec5be69b4');
INSERT INTO "solution_cells" VALUES('b90d8a16bf7b44d199fdd3e63498cd56');
INSERT INTO "solution_cells" VALUES('d4fdbcd03b2f44a49629101684f03501');
CREATE TABLE source_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	locked BOOLEAN NOT NULL, 
	source TEXT, 
	checksum VARCHAR(128), 
	notebook_id VARCHAR(32), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "source_cell" VALUES('a1befe56a74641b6a1cf0b3f6ba2a7f1','bucket','code',0,'class TokenBucket:
    def __init__(self, clock, rate, capacity):
        # YOUR CODE HERE
        raise NotImplementedError()

    def take(self, n):
        # YOUR CODE HERE
        raise NotImplementedError()','277ae734c11ddafe8f2f7450a13921ed','796c91aca9c54945b57f50db3c2e5c78');
INSERT INTO "source_cell" VALUES('9236f1f46d094b88a987006c8383cf05','bucket-burst','code',1,'check("bucket.burst", TokenBucket)','5109dd0e99a395449e98d5375f2fbbab','796c91aca9c54945b57f50db3c2e5c78');
INSERT INTO "source_cell" VALUES('3923a230f2c544fbbed0b16d206806b1','bucket-refill','code',1,'check("bucket.refill", TokenBucket)','78954e13125806d935cd0df8b9cd5fdb','796c91aca9c54945b57f50db3c2e5c78');
INSERT INTO "source_cell" VALUES('f995eb4764b24149bd8ba2e82f32c948','bucket-cap','code',1,'check("bucket.cap", TokenBucket)','d369028c65c750751f59d33cd750d399','796c91aca9c54945b57f50db3c2e5c78');
INSERT INTO "source_cell" VALUES('d80802e2ddbb406d954e198f5104c539','wait','code',0,'import math


def retry_after(tokens, n, rate):
    # YOUR CODE HERE
    raise NotImplementedError()','6bea7b6a47905a6b7ac6d6a4fdc9459e','796c91aca9c54945b57f50db3c2e5c78');
INSERT INTO "source_cell" VALUES('e5022266e07b42ba93942ef52c8dfaf8','wait-seconds','code',1,'assert retry_after(tokens=0, n=4, rate=2) == 2
assert retry_after(tokens=0, n=1, rate=2) == 1, "round up"
### BEGIN HIDDEN TESTS
assert retry_after(tokens=917, n=3, rate=2) == 0
### END HIDDEN TESTS','8c2f9303af4b98ad3498aa2005bd62e2','796c91aca9c54945b57f50db3c2e5c78');
INSERT INTO "source_cell" VALUES('f44880406a7642c6a33bbb53e0fb27da','limits-reasons','markdown',0,'YOUR ANSWER HERE','1b91b279d1212dcc4432471a54d3fb6b','796c91aca9c54945b57f50db3c2e5c78');
CREATE TABLE student (
	id VARCHAR(128) NOT NULL, 
	first_name VARCHAR(128), 
	last_name VARCHAR(128), 
	email VARCHAR(128), 
	lms_user_id VARCHAR(128), 
	PRIMARY KEY (id)
);
INSERT INTO "student" VALUES('ada','Ada','Lovelace','ada@example.org',NULL);
INSERT INTO "student" VALUES('bob','Bob','Kahn','bob@example.org',NULL);
INSERT INTO "student" VALUES('cy','Cy','Young','cy@example.org',NULL);
CREATE TABLE submitted_assignment (
	id VARCHAR(32) NOT NULL, 
	assignment_id VARCHAR(32), 
	student_id VARCHAR(128), 
	timestamp DATETIME, 
	extension DATETIME, 
	PRIMARY KEY (id), 
	UNIQUE (assignment_id, student_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id), 
	FOREIGN KEY(student_id) REFERENCES student (id)
);
INSERT INTO "submitted_assignment" VALUES('98064276c56d47ee9b7c1eefe98f5dfa','6d4e048698ce4ca8b62e1e5a66e88e63','cy','2026-03-09 21:30:00.000000','1970-01-02 23:00:00.000000');
INSERT INTO "submitted_assignment" VALUES('ea2697105bfd47a4966537726b68cd3a','6d4e048698ce4ca8b62e1e5a66e88e63','ada','2026-03-07 21:30:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('b51b981aa5cd4cdbac405bf502e28131','6d4e048698ce4ca8b62e1e5a66e88e63','bob','2026-03-07 21:30:00.000000',NULL);
CREATE TABLE submitted_notebook (
	id VARCHAR(32) NOT NULL, 
	assignment_id VARCHAR(32), 
	notebook_id VARCHAR(32), 
	flagged BOOLEAN, 
	late_submission_penalty FLOAT, 
	PRIMARY KEY (id), 
	UNIQUE (notebook_id, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES submitted_assignment (id), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "submitted_notebook" VALUES('83f5972b9eaa448c8bf54c25233a7834','98064276c56d47ee9b7c1eefe98f5dfa','796c91aca9c54945b57f50db3c2e5c78',0,1.6);
INSERT INTO "submitted_notebook" VALUES('92c15b36cb8441daa416f29dbc09641e','ea2697105bfd47a4966537726b68cd3a','796c91aca9c54945b57f50db3c2e5c78',0,NULL);
INSERT INTO "submitted_notebook" VALUES('20afd2bc14cc4d4b8ab3fe908eb75233','b51b981aa5cd4cdbac405bf502e28131','796c91aca9c54945b57f50db3c2e5c78',0,NULL);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
CREATE INDEX grade_by_notebook ON grade (notebook_id);
CREATE INDEX comment_by_notebook ON comment (notebook_id);
COMMIT;
