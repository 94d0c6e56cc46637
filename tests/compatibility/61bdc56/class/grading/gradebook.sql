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
INSERT INTO "assignment" VALUES('7a558cdacc784937b73a8cd9ee0a8fb3','rate-limiter','2026-03-07 22:00:00.000000','reliability');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('9e5753ee46c24bcbaf8c3f7eed7461c2','bucket-burst','b4be6b8347dd4689afe926328fda25ab','GradeCell');
INSERT INTO "base_cell" VALUES('ef300178e8d1467f872768b03e136632','bucket-refill','b4be6b8347dd4689afe926328fda25ab','GradeCell');
INSERT INTO "base_cell" VALUES('8d2a4695e998404e847c41c9e3157fc8','bucket-cap','b4be6b8347dd4689afe926328fda25ab','GradeCell');
INSERT INTO "base_cell" VALUES('af880c21e40e451998d7756b884436e8','wait-seconds','b4be6b8347dd4689afe926328fda25ab','GradeCell');
INSERT INTO "base_cell" VALUES('2a801946845042208c7327d6f7b64843','limits-reasons','b4be6b8347dd4689afe926328fda25ab','GradeCell');
INSERT INTO "base_cell" VALUES('f8e04f72d5a5497d948b4a999e4fec31','bucket','b4be6b8347dd4689afe926328fda25ab','SolutionCell');
INSERT INTO "base_cell" VALUES('f0d0f6895d9b479c848173540bbeb597','wait','b4be6b8347dd4689afe926328fda25ab','SolutionCell');
INSERT INTO "base_cell" VALUES('d21b2458065b4d90b52f14bc26fa21ac','limits-reasons','b4be6b8347dd4689afe926328fda25ab','SolutionCell');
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
INSERT INTO "comment" VALUES('3d2c4136974b4f1f8935df06851bd1f8','f66ee9ef4eeb4b19bca3df6502bd63f7','f8e04f72d5a5497d948b4a999e4fec31',NULL,NULL);
INSERT INTO "comment" VALUES('141ba618b6074a699974e717e87f5509','f66ee9ef4eeb4b19bca3df6502bd63f7','f0d0f6895d9b479c848173540bbeb597',NULL,NULL);
INSERT INTO "comment" VALUES('8eb7513126a14494a5b0152c03ce6c6e','f66ee9ef4eeb4b19bca3df6502bd63f7','d21b2458065b4d90b52f14bc26fa21ac',NULL,NULL);
INSERT INTO "comment" VALUES('faf7b3bb83e04108a1a53db85ef13618','d3a85176c0fe46ac8b2a3877c9d43802','f8e04f72d5a5497d948b4a999e4fec31',NULL,NULL);
INSERT INTO "comment" VALUES('0e962a83cbd74e8f9eafe84f56218aaa','d3a85176c0fe46ac8b2a3877c9d43802','f0d0f6895d9b479c848173540bbeb597',NULL,NULL);
INSERT INTO "comment" VALUES('c32d79b2409d4750aad2807c6da6aded','d3a85176c0fe46ac8b2a3877c9d43802','d21b2458065b4d90b52f14bc26fa21ac',NULL,'Add jitter.

✓ 1/1 Your `rate` and why
✓ 1/1 your `capacity` and why
✓ 1/1 What a rejected client receives
✗ 0/1 what it should do next');
INSERT INTO "comment" VALUES('5df1a6a4f1c44c2e9816b035aea433d7','2d2f6463b0e14a88bbce402fc6afa8e8','f8e04f72d5a5497d948b4a999e4fec31',NULL,NULL);
INSERT INTO "comment" VALUES('73f0868c74e4432e8f230e0075e6025e','2d2f6463b0e14a88bbce402fc6afa8e8','f0d0f6895d9b479c848173540bbeb597',NULL,NULL);
INSERT INTO "comment" VALUES('3bf080ff05014c9690c9baa3b2e08a78','2d2f6463b0e14a88bbce402fc6afa8e8','d21b2458065b4d90b52f14bc26fa21ac',NULL,'Add jitter.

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
INSERT INTO "grade" VALUES('24e482d1deeb401083935751db185b8a','f66ee9ef4eeb4b19bca3df6502bd63f7','9e5753ee46c24bcbaf8c3f7eed7461c2',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c7ef7792c22e44f19596d6e4d4b01213','f66ee9ef4eeb4b19bca3df6502bd63f7','ef300178e8d1467f872768b03e136632',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('e23fa56566e64f6cb0ac7171331b8cd6','f66ee9ef4eeb4b19bca3df6502bd63f7','8d2a4695e998404e847c41c9e3157fc8',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('63ce7e3ebf5e4aeb80120ba2c25059e6','f66ee9ef4eeb4b19bca3df6502bd63f7','af880c21e40e451998d7756b884436e8',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('1d2c62936595433ba8a90d48e3f2fa2f','f66ee9ef4eeb4b19bca3df6502bd63f7','2a801946845042208c7327d6f7b64843',NULL,NULL,NULL,1);
INSERT INTO "grade" VALUES('7f6c170c2b4f455880034a67d7da785d','d3a85176c0fe46ac8b2a3877c9d43802','9e5753ee46c24bcbaf8c3f7eed7461c2',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('9453f8d0f3f34f509ef5caf698c03c41','d3a85176c0fe46ac8b2a3877c9d43802','ef300178e8d1467f872768b03e136632',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('34807b18e12f424ba81ee7ff896b441b','d3a85176c0fe46ac8b2a3877c9d43802','8d2a4695e998404e847c41c9e3157fc8',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('6d4c76d7db534f1cb439e8b6b10f00b5','d3a85176c0fe46ac8b2a3877c9d43802','af880c21e40e451998d7756b884436e8',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('9327f00eef204a66836b8f9f8905d20b','d3a85176c0fe46ac8b2a3877c9d43802','2a801946845042208c7327d6f7b64843',NULL,3.0,NULL,0);
INSERT INTO "grade" VALUES('7bb8d3908bfd45f29eafbea04ad335b0','2d2f6463b0e14a88bbce402fc6afa8e8','9e5753ee46c24bcbaf8c3f7eed7461c2',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('8d09e1277a1b4eb6b98074941fe58480','2d2f6463b0e14a88bbce402fc6afa8e8','ef300178e8d1467f872768b03e136632',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('b7272a4a37074a1786c1ceeea8b99ec9','2d2f6463b0e14a88bbce402fc6afa8e8','8d2a4695e998404e847c41c9e3157fc8',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c2858d9136f24bb8b636144cdce9d52c','2d2f6463b0e14a88bbce402fc6afa8e8','af880c21e40e451998d7756b884436e8',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('40825cf56a894903ac8db5d20fc92637','2d2f6463b0e14a88bbce402fc6afa8e8','2a801946845042208c7327d6f7b64843',NULL,3.0,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('9e5753ee46c24bcbaf8c3f7eed7461c2',4.0,'code');
INSERT INTO "grade_cells" VALUES('ef300178e8d1467f872768b03e136632',4.0,'code');
INSERT INTO "grade_cells" VALUES('8d2a4695e998404e847c41c9e3157fc8',4.0,'code');
INSERT INTO "grade_cells" VALUES('af880c21e40e451998d7756b884436e8',4.0,'code');
INSERT INTO "grade_cells" VALUES('2a801946845042208c7327d6f7b64843',4.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('b4be6b8347dd4689afe926328fda25ab','rate-limiter','7a558cdacc784937b73a8cd9ee0a8fb3','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('f8e04f72d5a5497d948b4a999e4fec31');
INSERT INTO "solution_cells" VALUES('f0d0f6895d9b479c848173540bbeb597');
INSERT INTO "solution_cells" VALUES('d21b2458065b4d90b52f14bc26fa21ac');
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
INSERT INTO "source_cell" VALUES('0a58a2b31d2c4fae90ec35ade7ac7823','bucket','code',0,'class TokenBucket:
    def __init__(self, clock, rate, capacity):
        # YOUR CODE HERE
        raise NotImplementedError()

    def take(self, n):
        # YOUR CODE HERE
        raise NotImplementedError()','277ae734c11ddafe8f2f7450a13921ed','b4be6b8347dd4689afe926328fda25ab');
INSERT INTO "source_cell" VALUES('84835f6c919246d986f81d04d65c1ae6','bucket-burst','code',1,'check("bucket.burst", TokenBucket)','5109dd0e99a395449e98d5375f2fbbab','b4be6b8347dd4689afe926328fda25ab');
INSERT INTO "source_cell" VALUES('ff87eb2a59a043c3b854df97e9ca412d','bucket-refill','code',1,'check("bucket.refill", TokenBucket)','78954e13125806d935cd0df8b9cd5fdb','b4be6b8347dd4689afe926328fda25ab');
INSERT INTO "source_cell" VALUES('9895bca8662744b481c85d6b954c32e8','bucket-cap','code',1,'check("bucket.cap", TokenBucket)','d369028c65c750751f59d33cd750d399','b4be6b8347dd4689afe926328fda25ab');
INSERT INTO "source_cell" VALUES('54d1bbfbf05a45ab90fac92acd7d4747','wait','code',0,'import math


def retry_after(tokens, n, rate):
    # YOUR CODE HERE
    raise NotImplementedError()','6bea7b6a47905a6b7ac6d6a4fdc9459e','b4be6b8347dd4689afe926328fda25ab');
INSERT INTO "source_cell" VALUES('c022a0f211cd4a8ca05c162e98f2dd2b','wait-seconds','code',1,'assert retry_after(tokens=0, n=4, rate=2) == 2
assert retry_after(tokens=0, n=1, rate=2) == 1, "round up"
### BEGIN HIDDEN TESTS
assert retry_after(tokens=917, n=3, rate=2) == 0
### END HIDDEN TESTS','8c2f9303af4b98ad3498aa2005bd62e2','b4be6b8347dd4689afe926328fda25ab');
INSERT INTO "source_cell" VALUES('01d88efdfa0a4842be46adf7410f7440','limits-reasons','markdown',0,'YOUR ANSWER HERE','1b91b279d1212dcc4432471a54d3fb6b','b4be6b8347dd4689afe926328fda25ab');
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
INSERT INTO "submitted_assignment" VALUES('75660224b05c4839bce2cff36c8b6c01','7a558cdacc784937b73a8cd9ee0a8fb3','cy','2026-03-09 21:30:00.000000','1970-01-02 23:00:00.000000');
INSERT INTO "submitted_assignment" VALUES('d05bee83ef0c4adfbf508861017c9448','7a558cdacc784937b73a8cd9ee0a8fb3','ada','2026-03-07 21:30:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('10815774b91847f1a57017b26f3dc006','7a558cdacc784937b73a8cd9ee0a8fb3','bob','2026-03-07 21:30:00.000000',NULL);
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
INSERT INTO "submitted_notebook" VALUES('f66ee9ef4eeb4b19bca3df6502bd63f7','75660224b05c4839bce2cff36c8b6c01','b4be6b8347dd4689afe926328fda25ab',0,1.6);
INSERT INTO "submitted_notebook" VALUES('d3a85176c0fe46ac8b2a3877c9d43802','d05bee83ef0c4adfbf508861017c9448','b4be6b8347dd4689afe926328fda25ab',0,NULL);
INSERT INTO "submitted_notebook" VALUES('2d2f6463b0e14a88bbce402fc6afa8e8','10815774b91847f1a57017b26f3dc006','b4be6b8347dd4689afe926328fda25ab',0,NULL);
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
