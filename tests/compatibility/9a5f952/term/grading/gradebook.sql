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
INSERT INTO "assignment" VALUES('684689c732b74ef99f67d8bb7dd3a489','rate-limiter','2026-12-27 01:22:00.000000','reliability');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('e4a7c9f86a9c4923961ed4399d62644d','bucket-burst','2092e3e408cc45839cdd2db65a71fbb4','GradeCell');
INSERT INTO "base_cell" VALUES('e8ce07502f384dc89c631cdedf4d6358','bucket-refill','2092e3e408cc45839cdd2db65a71fbb4','GradeCell');
INSERT INTO "base_cell" VALUES('53e60d3e22804d528acde2075f1b02fc','bucket-cap','2092e3e408cc45839cdd2db65a71fbb4','GradeCell');
INSERT INTO "base_cell" VALUES('14ad03bbfde844a5912af672cc6ff6dd','wait-seconds','2092e3e408cc45839cdd2db65a71fbb4','GradeCell');
INSERT INTO "base_cell" VALUES('45fb60bdc43d4c1fa96c47413a62710c','limits-reasons','2092e3e408cc45839cdd2db65a71fbb4','GradeCell');
INSERT INTO "base_cell" VALUES('0bcde983270843ee8f3bda7dc20f673b','bucket','2092e3e408cc45839cdd2db65a71fbb4','SolutionCell');
INSERT INTO "base_cell" VALUES('03e6a6ffcb6f43f2bfff8224cf602c44','wait','2092e3e408cc45839cdd2db65a71fbb4','SolutionCell');
INSERT INTO "base_cell" VALUES('7dac015a12cd45bcb53e13b7cc6daeaa','limits-reasons','2092e3e408cc45839cdd2db65a71fbb4','SolutionCell');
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
INSERT INTO "comment" VALUES('1231d88b049c4b54b53def3104f9f01c','f97cf7d6372a443d86bb60490b82016b','0bcde983270843ee8f3bda7dc20f673b',NULL,NULL);
INSERT INTO "comment" VALUES('c6142b782bda4922b2aa86b23b3b3955','f97cf7d6372a443d86bb60490b82016b','03e6a6ffcb6f43f2bfff8224cf602c44',NULL,NULL);
INSERT INTO "comment" VALUES('123c776e408341ee92db1f4ce505e321','f97cf7d6372a443d86bb60490b82016b','7dac015a12cd45bcb53e13b7cc6daeaa',NULL,'Add jitter.

✓ 1/1 Your `rate` and why
✓ 1/1 your `capacity` and why
✓ 1/1 What a rejected client receives
✗ 0/1 what it should do next');
INSERT INTO "comment" VALUES('09352c0d83794c5e9d2b8b35c07be43b','d9183b4b07c64e82bacc59235f1e1d98','0bcde983270843ee8f3bda7dc20f673b',NULL,NULL);
INSERT INTO "comment" VALUES('2bfad5a79fa64b118e3907860a9cfa17','d9183b4b07c64e82bacc59235f1e1d98','03e6a6ffcb6f43f2bfff8224cf602c44',NULL,NULL);
INSERT INTO "comment" VALUES('c7c8da766444434b9b872561387244fe','d9183b4b07c64e82bacc59235f1e1d98','7dac015a12cd45bcb53e13b7cc6daeaa',NULL,'Add jitter.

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
INSERT INTO "grade" VALUES('324ce229f53944499d1c375291390ce3','f97cf7d6372a443d86bb60490b82016b','e4a7c9f86a9c4923961ed4399d62644d',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('76b450fac88a437d9c0a7e20e1b4120f','f97cf7d6372a443d86bb60490b82016b','e8ce07502f384dc89c631cdedf4d6358',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('92e76c652de3431cb36cbd1ffc2a69af','f97cf7d6372a443d86bb60490b82016b','53e60d3e22804d528acde2075f1b02fc',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('cf3b4671c06c430abca9004ffd5003ed','f97cf7d6372a443d86bb60490b82016b','14ad03bbfde844a5912af672cc6ff6dd',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('39035dad86344eab928db0b68514cc8e','f97cf7d6372a443d86bb60490b82016b','45fb60bdc43d4c1fa96c47413a62710c',NULL,3.0,NULL,0);
INSERT INTO "grade" VALUES('ef2b7efb56c24b40abe99615063cc381','d9183b4b07c64e82bacc59235f1e1d98','e4a7c9f86a9c4923961ed4399d62644d',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('e0051b76dff043059d4de24b7835f2e7','d9183b4b07c64e82bacc59235f1e1d98','e8ce07502f384dc89c631cdedf4d6358',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('df3e1bf56b604a529cc393372a6c32af','d9183b4b07c64e82bacc59235f1e1d98','53e60d3e22804d528acde2075f1b02fc',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('6aae9dc86dac4b74911e38917f6c9f04','d9183b4b07c64e82bacc59235f1e1d98','14ad03bbfde844a5912af672cc6ff6dd',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('8f43a8c3cf004e449e1657a6f8ee6d8e','d9183b4b07c64e82bacc59235f1e1d98','45fb60bdc43d4c1fa96c47413a62710c',NULL,3.0,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('e4a7c9f86a9c4923961ed4399d62644d',4.0,'code');
INSERT INTO "grade_cells" VALUES('e8ce07502f384dc89c631cdedf4d6358',4.0,'code');
INSERT INTO "grade_cells" VALUES('53e60d3e22804d528acde2075f1b02fc',4.0,'code');
INSERT INTO "grade_cells" VALUES('14ad03bbfde844a5912af672cc6ff6dd',4.0,'code');
INSERT INTO "grade_cells" VALUES('45fb60bdc43d4c1fa96c47413a62710c',4.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('2092e3e408cc45839cdd2db65a71fbb4','rate-limiter','684689c732b74ef99f67d8bb7dd3a489','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('0bcde983270843ee8f3bda7dc20f673b');
INSERT INTO "solution_cells" VALUES('03e6a6ffcb6f43f2bfff8224cf602c44');
INSERT INTO "solution_cells" VALUES('7dac015a12cd45bcb53e13b7cc6daeaa');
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
INSERT INTO "source_cell" VALUES('ae75dadac86c449fbe48348fb191e0f6','bucket','code',0,'class TokenBucket:
    def __init__(self, clock, rate, capacity):
        # YOUR CODE HERE
        raise NotImplementedError()

    def take(self, n):
        # YOUR CODE HERE
        raise NotImplementedError()','277ae734c11ddafe8f2f7450a13921ed','2092e3e408cc45839cdd2db65a71fbb4');
INSERT INTO "source_cell" VALUES('1571e906c626435d80fff3beb28e3cce','bucket-burst','code',1,'check("bucket.burst", TokenBucket)','5109dd0e99a395449e98d5375f2fbbab','2092e3e408cc45839cdd2db65a71fbb4');
INSERT INTO "source_cell" VALUES('499796bd11c74834a43b4765a2d202b6','bucket-refill','code',1,'check("bucket.refill", TokenBucket)','78954e13125806d935cd0df8b9cd5fdb','2092e3e408cc45839cdd2db65a71fbb4');
INSERT INTO "source_cell" VALUES('fbec95a68dcf4ea8a1a0db1bb6639a76','bucket-cap','code',1,'check("bucket.cap", TokenBucket)','d369028c65c750751f59d33cd750d399','2092e3e408cc45839cdd2db65a71fbb4');
INSERT INTO "source_cell" VALUES('ffa6194048b14b6d9c0909db46bee59e','wait','code',0,'import math


def retry_after(tokens, n, rate):
    # YOUR CODE HERE
    raise NotImplementedError()','6bea7b6a47905a6b7ac6d6a4fdc9459e','2092e3e408cc45839cdd2db65a71fbb4');
INSERT INTO "source_cell" VALUES('55182914decb43b899da163c7df0114c','wait-seconds','code',1,'assert retry_after(tokens=0, n=4, rate=2) == 2
assert retry_after(tokens=0, n=1, rate=2) == 1, "round up"
### BEGIN HIDDEN TESTS
assert retry_after(tokens=917, n=3, rate=2) == 0
### END HIDDEN TESTS','8c2f9303af4b98ad3498aa2005bd62e2','2092e3e408cc45839cdd2db65a71fbb4');
INSERT INTO "source_cell" VALUES('9b8f3c4170054fd3ab2744ea7d3266f5','limits-reasons','markdown',0,'YOUR ANSWER HERE','1b91b279d1212dcc4432471a54d3fb6b','2092e3e408cc45839cdd2db65a71fbb4');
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
INSERT INTO "submitted_assignment" VALUES('4c70a14ee0904525ad2602404641d6c5','684689c732b74ef99f67d8bb7dd3a489','bob','2026-12-27 13:24:09.251166',NULL);
INSERT INTO "submitted_assignment" VALUES('aa6c766858c847f7a37e76cc7e1cd6de','684689c732b74ef99f67d8bb7dd3a489','ada','2026-12-27 13:24:09.251166',NULL);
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
INSERT INTO "submitted_notebook" VALUES('f97cf7d6372a443d86bb60490b82016b','4c70a14ee0904525ad2602404641d6c5','2092e3e408cc45839cdd2db65a71fbb4',0,1.9);
INSERT INTO "submitted_notebook" VALUES('d9183b4b07c64e82bacc59235f1e1d98','aa6c766858c847f7a37e76cc7e1cd6de','2092e3e408cc45839cdd2db65a71fbb4',0,1.9);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
