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
INSERT INTO "assignment" VALUES('2a15812cef2e4ab78c4f6e0cc412da02','rate-limiter','2026-12-31 14:35:00.000000','reliability');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('d6cf3eaf736e4f8bafdfdce041b7531b','bucket-burst','73889d1b3d8e4ad2af4d47dcb747914c','GradeCell');
INSERT INTO "base_cell" VALUES('3ba167c474064de4a00e9a63681347c6','bucket-refill','73889d1b3d8e4ad2af4d47dcb747914c','GradeCell');
INSERT INTO "base_cell" VALUES('3df44e55dd634ecc9589324e4b5c6b9c','bucket-cap','73889d1b3d8e4ad2af4d47dcb747914c','GradeCell');
INSERT INTO "base_cell" VALUES('ece4ad2afad042a6932e7f405c08f1d0','wait-seconds','73889d1b3d8e4ad2af4d47dcb747914c','GradeCell');
INSERT INTO "base_cell" VALUES('2b8f963cb07c49bcb94f5221a26323fc','limits-reasons','73889d1b3d8e4ad2af4d47dcb747914c','GradeCell');
INSERT INTO "base_cell" VALUES('230c3209b5ad4044b585ccd53dbe3d70','bucket','73889d1b3d8e4ad2af4d47dcb747914c','SolutionCell');
INSERT INTO "base_cell" VALUES('38ec95dab5094d3f9a0d8aa7fd8ef4f1','wait','73889d1b3d8e4ad2af4d47dcb747914c','SolutionCell');
INSERT INTO "base_cell" VALUES('5b560aff65cb48999c93c4d5f043f4b0','limits-reasons','73889d1b3d8e4ad2af4d47dcb747914c','SolutionCell');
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
INSERT INTO "comment" VALUES('cdae12135be84f6fa6724e803037d883','548e552e648f44eb8609d081dca21cd9','230c3209b5ad4044b585ccd53dbe3d70',NULL,NULL);
INSERT INTO "comment" VALUES('93b06f2bfdc844e08ca7819ab99adbcd','548e552e648f44eb8609d081dca21cd9','38ec95dab5094d3f9a0d8aa7fd8ef4f1',NULL,NULL);
INSERT INTO "comment" VALUES('fd3880e4eff14f039585879d71f3593a','548e552e648f44eb8609d081dca21cd9','5b560aff65cb48999c93c4d5f043f4b0',NULL,'Add jitter.

✓ 1/1 Your `rate` and why
✓ 1/1 your `capacity` and why
✓ 1/1 What a rejected client receives
✗ 0/1 what it should do next');
INSERT INTO "comment" VALUES('3721b5dad746417d8f3b42107601fe2e','b43f6898ac3145ac9ef189395e4cd762','230c3209b5ad4044b585ccd53dbe3d70',NULL,NULL);
INSERT INTO "comment" VALUES('bf83417e629d4b3fb9b34f69355b29ff','b43f6898ac3145ac9ef189395e4cd762','38ec95dab5094d3f9a0d8aa7fd8ef4f1',NULL,NULL);
INSERT INTO "comment" VALUES('dacd1e23bf18441db607211c29d0adc2','b43f6898ac3145ac9ef189395e4cd762','5b560aff65cb48999c93c4d5f043f4b0',NULL,'Add jitter.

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
INSERT INTO "grade" VALUES('02c39329fee94359a6424049b704a890','548e552e648f44eb8609d081dca21cd9','d6cf3eaf736e4f8bafdfdce041b7531b',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('941cb91dca0f41edbaeb04f40377564a','548e552e648f44eb8609d081dca21cd9','3ba167c474064de4a00e9a63681347c6',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('20bac355bb0c44768d3b937a765c8a17','548e552e648f44eb8609d081dca21cd9','3df44e55dd634ecc9589324e4b5c6b9c',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c3349e7622d64c678bd9d23ce8a58acb','548e552e648f44eb8609d081dca21cd9','ece4ad2afad042a6932e7f405c08f1d0',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('fcc10b13381c40fd8d6b9b9f6cf0e921','548e552e648f44eb8609d081dca21cd9','2b8f963cb07c49bcb94f5221a26323fc',NULL,3.0,NULL,0);
INSERT INTO "grade" VALUES('84d8049a12ba4ba09145c1f94c422f0a','b43f6898ac3145ac9ef189395e4cd762','d6cf3eaf736e4f8bafdfdce041b7531b',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('51cf464982214e799d674b403deaded5','b43f6898ac3145ac9ef189395e4cd762','3ba167c474064de4a00e9a63681347c6',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d2e5527403e34953b60344cba93a1e6c','b43f6898ac3145ac9ef189395e4cd762','3df44e55dd634ecc9589324e4b5c6b9c',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('3c2f453d7880425d9276d2f41dfa7a3b','b43f6898ac3145ac9ef189395e4cd762','ece4ad2afad042a6932e7f405c08f1d0',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c6e3c0b55c2642ac9b8e3aafc8c44b83','b43f6898ac3145ac9ef189395e4cd762','2b8f963cb07c49bcb94f5221a26323fc',NULL,3.0,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('d6cf3eaf736e4f8bafdfdce041b7531b',4.0,'code');
INSERT INTO "grade_cells" VALUES('3ba167c474064de4a00e9a63681347c6',4.0,'code');
INSERT INTO "grade_cells" VALUES('3df44e55dd634ecc9589324e4b5c6b9c',4.0,'code');
INSERT INTO "grade_cells" VALUES('ece4ad2afad042a6932e7f405c08f1d0',4.0,'code');
INSERT INTO "grade_cells" VALUES('2b8f963cb07c49bcb94f5221a26323fc',4.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('73889d1b3d8e4ad2af4d47dcb747914c','rate-limiter','2a15812cef2e4ab78c4f6e0cc412da02','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('230c3209b5ad4044b585ccd53dbe3d70');
INSERT INTO "solution_cells" VALUES('38ec95dab5094d3f9a0d8aa7fd8ef4f1');
INSERT INTO "solution_cells" VALUES('5b560aff65cb48999c93c4d5f043f4b0');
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
INSERT INTO "source_cell" VALUES('5a62fcb1b2dd4154847753a5a06ec760','bucket','code',0,'class TokenBucket:
    def __init__(self, clock, rate, capacity):
        # YOUR CODE HERE
        raise NotImplementedError()

    def take(self, n):
        # YOUR CODE HERE
        raise NotImplementedError()','277ae734c11ddafe8f2f7450a13921ed','73889d1b3d8e4ad2af4d47dcb747914c');
INSERT INTO "source_cell" VALUES('d993df53637046478fb5475b77674efd','bucket-burst','code',1,'check("bucket.burst", TokenBucket)','5109dd0e99a395449e98d5375f2fbbab','73889d1b3d8e4ad2af4d47dcb747914c');
INSERT INTO "source_cell" VALUES('06ad481398b54383949f7995302cb491','bucket-refill','code',1,'check("bucket.refill", TokenBucket)','78954e13125806d935cd0df8b9cd5fdb','73889d1b3d8e4ad2af4d47dcb747914c');
INSERT INTO "source_cell" VALUES('3bf5ac22e53b4a60a995e4d7924067f4','bucket-cap','code',1,'check("bucket.cap", TokenBucket)','d369028c65c750751f59d33cd750d399','73889d1b3d8e4ad2af4d47dcb747914c');
INSERT INTO "source_cell" VALUES('8cf7a2c659d34549aea3e5f35353bba0','wait','code',0,'import math


def retry_after(tokens, n, rate):
    # YOUR CODE HERE
    raise NotImplementedError()','6bea7b6a47905a6b7ac6d6a4fdc9459e','73889d1b3d8e4ad2af4d47dcb747914c');
INSERT INTO "source_cell" VALUES('db72e39ba45c41ae813ecb8b2becf319','wait-seconds','code',1,'assert retry_after(tokens=0, n=4, rate=2) == 2
assert retry_after(tokens=0, n=1, rate=2) == 1, "round up"
### BEGIN HIDDEN TESTS
assert retry_after(tokens=917, n=3, rate=2) == 0
### END HIDDEN TESTS','8c2f9303af4b98ad3498aa2005bd62e2','73889d1b3d8e4ad2af4d47dcb747914c');
INSERT INTO "source_cell" VALUES('c4f37c67eb734283b33c3b8df07f9e07','limits-reasons','markdown',0,'YOUR ANSWER HERE','1b91b279d1212dcc4432471a54d3fb6b','73889d1b3d8e4ad2af4d47dcb747914c');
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
INSERT INTO "submitted_assignment" VALUES('8383f22a51fa45a6a699c638db13b9c4','2a15812cef2e4ab78c4f6e0cc412da02','bob','2027-01-01 02:35:29.612233',NULL);
INSERT INTO "submitted_assignment" VALUES('2255334a286e421d863e4d570bdcb3e3','2a15812cef2e4ab78c4f6e0cc412da02','ada','2027-01-01 02:35:29.612233',NULL);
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
INSERT INTO "submitted_notebook" VALUES('548e552e648f44eb8609d081dca21cd9','8383f22a51fa45a6a699c638db13b9c4','73889d1b3d8e4ad2af4d47dcb747914c',0,1.9);
INSERT INTO "submitted_notebook" VALUES('b43f6898ac3145ac9ef189395e4cd762','2255334a286e421d863e4d570bdcb3e3','73889d1b3d8e4ad2af4d47dcb747914c',0,1.9);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
