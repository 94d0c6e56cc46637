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
INSERT INTO "assignment" VALUES('bf6a1358b84345128edf10ed3f4b71b1','rate-limiter','2027-01-05 02:12:00.000000','reliability');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('16ee05e469e24d298df64b966833d7c8','bucket-burst','f8422b25a1b848dfb1ada776c02a1516','GradeCell');
INSERT INTO "base_cell" VALUES('82088b70b3444e848a633f1f0a124b27','bucket-refill','f8422b25a1b848dfb1ada776c02a1516','GradeCell');
INSERT INTO "base_cell" VALUES('b7d7ffd5958749bdba50f1a44cf53bb6','bucket-cap','f8422b25a1b848dfb1ada776c02a1516','GradeCell');
INSERT INTO "base_cell" VALUES('175e5a8433dc44ada1e66a87f5d0d9d6','wait-seconds','f8422b25a1b848dfb1ada776c02a1516','GradeCell');
INSERT INTO "base_cell" VALUES('d13e733bb39846578a028eea441edfcc','limits-reasons','f8422b25a1b848dfb1ada776c02a1516','GradeCell');
INSERT INTO "base_cell" VALUES('293962c2cd974fd583095162217321f9','bucket','f8422b25a1b848dfb1ada776c02a1516','SolutionCell');
INSERT INTO "base_cell" VALUES('8b64d3c2a6a447ed9223c1f4376768ff','wait','f8422b25a1b848dfb1ada776c02a1516','SolutionCell');
INSERT INTO "base_cell" VALUES('2361d0c02f7f43c6ad83a0310cf56789','limits-reasons','f8422b25a1b848dfb1ada776c02a1516','SolutionCell');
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
INSERT INTO "comment" VALUES('19f7c8768a274e24a5ee917e77e12b93','a0b26f60d1c740089518fe6fd7607827','293962c2cd974fd583095162217321f9',NULL,NULL);
INSERT INTO "comment" VALUES('8301d3628e0e4a02b57b40a630bf684b','a0b26f60d1c740089518fe6fd7607827','8b64d3c2a6a447ed9223c1f4376768ff',NULL,NULL);
INSERT INTO "comment" VALUES('8ff4c0ed832d4223a41abf6990e7eddb','a0b26f60d1c740089518fe6fd7607827','2361d0c02f7f43c6ad83a0310cf56789',NULL,'Add jitter.

✓ 1/1 Your `rate` and why
✓ 1/1 your `capacity` and why
✓ 1/1 What a rejected client receives
✗ 0/1 what it should do next');
INSERT INTO "comment" VALUES('ca1940c2360e47bfa31677bd123ce1a8','ee675be2e66c4c00aa12f4aac8c387a6','293962c2cd974fd583095162217321f9',NULL,NULL);
INSERT INTO "comment" VALUES('b5996ff0864349c988e375f042d2e0f4','ee675be2e66c4c00aa12f4aac8c387a6','8b64d3c2a6a447ed9223c1f4376768ff',NULL,NULL);
INSERT INTO "comment" VALUES('9e2c271125cb426f8408154bf2fd6f19','ee675be2e66c4c00aa12f4aac8c387a6','2361d0c02f7f43c6ad83a0310cf56789',NULL,'Add jitter.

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
INSERT INTO "grade" VALUES('9b46329d587f4c8590f52a86d76260b4','a0b26f60d1c740089518fe6fd7607827','16ee05e469e24d298df64b966833d7c8',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('4ab2688381f840d9b67146f2a64a57a5','a0b26f60d1c740089518fe6fd7607827','82088b70b3444e848a633f1f0a124b27',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('3f24d06bf59840039eebfae1a99eed73','a0b26f60d1c740089518fe6fd7607827','b7d7ffd5958749bdba50f1a44cf53bb6',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('9a887e4fdf724853a655c25b47b75cc7','a0b26f60d1c740089518fe6fd7607827','175e5a8433dc44ada1e66a87f5d0d9d6',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('f4f81c8f908e40c680e510bde076974c','a0b26f60d1c740089518fe6fd7607827','d13e733bb39846578a028eea441edfcc',NULL,3.0,NULL,0);
INSERT INTO "grade" VALUES('10c3dc4891dc494e9ee001c96a828e90','ee675be2e66c4c00aa12f4aac8c387a6','16ee05e469e24d298df64b966833d7c8',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('2ab9ef5b83f0472db3a10893cc81fb4a','ee675be2e66c4c00aa12f4aac8c387a6','82088b70b3444e848a633f1f0a124b27',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d9c48a5fa25f4d11a685d93e167caa3e','ee675be2e66c4c00aa12f4aac8c387a6','b7d7ffd5958749bdba50f1a44cf53bb6',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('321ea657b883444f87a853b1f5b0c524','ee675be2e66c4c00aa12f4aac8c387a6','175e5a8433dc44ada1e66a87f5d0d9d6',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('2b5d704733434101b2c1c009fb1a1a84','ee675be2e66c4c00aa12f4aac8c387a6','d13e733bb39846578a028eea441edfcc',NULL,3.0,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('16ee05e469e24d298df64b966833d7c8',4.0,'code');
INSERT INTO "grade_cells" VALUES('82088b70b3444e848a633f1f0a124b27',4.0,'code');
INSERT INTO "grade_cells" VALUES('b7d7ffd5958749bdba50f1a44cf53bb6',4.0,'code');
INSERT INTO "grade_cells" VALUES('175e5a8433dc44ada1e66a87f5d0d9d6',4.0,'code');
INSERT INTO "grade_cells" VALUES('d13e733bb39846578a028eea441edfcc',4.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('f8422b25a1b848dfb1ada776c02a1516','rate-limiter','bf6a1358b84345128edf10ed3f4b71b1','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('293962c2cd974fd583095162217321f9');
INSERT INTO "solution_cells" VALUES('8b64d3c2a6a447ed9223c1f4376768ff');
INSERT INTO "solution_cells" VALUES('2361d0c02f7f43c6ad83a0310cf56789');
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
INSERT INTO "source_cell" VALUES('f58875e191bc46159ee0c4780685e617','bucket','code',0,'class TokenBucket:
    def __init__(self, clock, rate, capacity):
        # YOUR CODE HERE
        raise NotImplementedError()

    def take(self, n):
        # YOUR CODE HERE
        raise NotImplementedError()','277ae734c11ddafe8f2f7450a13921ed','f8422b25a1b848dfb1ada776c02a1516');
INSERT INTO "source_cell" VALUES('e55c5255c50d48b9a8ed1b1bff5e0430','bucket-burst','code',1,'check("bucket.burst", TokenBucket)','5109dd0e99a395449e98d5375f2fbbab','f8422b25a1b848dfb1ada776c02a1516');
INSERT INTO "source_cell" VALUES('9222a32016784542be3c14ab87a1b276','bucket-refill','code',1,'check("bucket.refill", TokenBucket)','78954e13125806d935cd0df8b9cd5fdb','f8422b25a1b848dfb1ada776c02a1516');
INSERT INTO "source_cell" VALUES('003b0dbfd72e46f99579ff917fcc54ce','bucket-cap','code',1,'check("bucket.cap", TokenBucket)','d369028c65c750751f59d33cd750d399','f8422b25a1b848dfb1ada776c02a1516');
INSERT INTO "source_cell" VALUES('ee4a0202405a4e539417efed5d92a8d3','wait','code',0,'import math


def retry_after(tokens, n, rate):
    # YOUR CODE HERE
    raise NotImplementedError()','6bea7b6a47905a6b7ac6d6a4fdc9459e','f8422b25a1b848dfb1ada776c02a1516');
INSERT INTO "source_cell" VALUES('a3faad3f704e46afb47cc29b128910ae','wait-seconds','code',1,'assert retry_after(tokens=0, n=4, rate=2) == 2
assert retry_after(tokens=0, n=1, rate=2) == 1, "round up"
### BEGIN HIDDEN TESTS
assert retry_after(tokens=917, n=3, rate=2) == 0
### END HIDDEN TESTS','8c2f9303af4b98ad3498aa2005bd62e2','f8422b25a1b848dfb1ada776c02a1516');
INSERT INTO "source_cell" VALUES('f0e694b5c8d34f1f8e517534b56ea950','limits-reasons','markdown',0,'YOUR ANSWER HERE','1b91b279d1212dcc4432471a54d3fb6b','f8422b25a1b848dfb1ada776c02a1516');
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
INSERT INTO "submitted_assignment" VALUES('8fee81a5b86f4bfb81432edd3f7267a4','bf6a1358b84345128edf10ed3f4b71b1','ada','2027-01-05 14:12:10.870733',NULL);
INSERT INTO "submitted_assignment" VALUES('6d1a13e652fe44e6a06fe20c5f00a264','bf6a1358b84345128edf10ed3f4b71b1','bob','2027-01-05 14:12:10.870733',NULL);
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
INSERT INTO "submitted_notebook" VALUES('a0b26f60d1c740089518fe6fd7607827','8fee81a5b86f4bfb81432edd3f7267a4','f8422b25a1b848dfb1ada776c02a1516',0,1.9);
INSERT INTO "submitted_notebook" VALUES('ee675be2e66c4c00aa12f4aac8c387a6','6d1a13e652fe44e6a06fe20c5f00a264','f8422b25a1b848dfb1ada776c02a1516',0,1.9);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
