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
INSERT INTO "assignment" VALUES('9e2cc86e060048439c959b3cac4c8475','rate-limiter',NULL,'reliability');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('6da0500b19314c298cb7bd6e4f3464ba','bucket-burst','ac5ddaf4d2a44472a72a4af48fc85d2f','GradeCell');
INSERT INTO "base_cell" VALUES('bbe227cd60414ca7ab5831e1746ff1ed','bucket-refill','ac5ddaf4d2a44472a72a4af48fc85d2f','GradeCell');
INSERT INTO "base_cell" VALUES('49b62192b7334a6facb412a964841fa4','bucket-cap','ac5ddaf4d2a44472a72a4af48fc85d2f','GradeCell');
INSERT INTO "base_cell" VALUES('9e74e6cde1844ed684358f13df97f71e','wait-seconds','ac5ddaf4d2a44472a72a4af48fc85d2f','GradeCell');
INSERT INTO "base_cell" VALUES('ebc306d4fa584f2d9b706661e01eddd0','limits-reasons','ac5ddaf4d2a44472a72a4af48fc85d2f','GradeCell');
INSERT INTO "base_cell" VALUES('56778cf29a5c4351a622904e7208608b','bucket','ac5ddaf4d2a44472a72a4af48fc85d2f','SolutionCell');
INSERT INTO "base_cell" VALUES('b603b51bdad44036b75cfcdba4e25f3c','wait','ac5ddaf4d2a44472a72a4af48fc85d2f','SolutionCell');
INSERT INTO "base_cell" VALUES('944cc834d5634d89a6f615d87ef9a126','limits-reasons','ac5ddaf4d2a44472a72a4af48fc85d2f','SolutionCell');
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
INSERT INTO "comment" VALUES('a444994c03634b1bbec137881324ed7d','b47235b2048741f28e8d3025abe81f7b','56778cf29a5c4351a622904e7208608b',NULL,NULL);
INSERT INTO "comment" VALUES('d7d1a5e2474f459c806389e6d7176245','b47235b2048741f28e8d3025abe81f7b','b603b51bdad44036b75cfcdba4e25f3c',NULL,NULL);
INSERT INTO "comment" VALUES('29e370c147a649df97d80669d030051c','b47235b2048741f28e8d3025abe81f7b','944cc834d5634d89a6f615d87ef9a126',NULL,NULL);
INSERT INTO "comment" VALUES('64a08c1b2e1b4c77b268be5769ef7b33','16664ca6cd43491eb1346ce52f2a3904','56778cf29a5c4351a622904e7208608b',NULL,NULL);
INSERT INTO "comment" VALUES('27a059f5b2ea4a65b712acdad2df56c2','16664ca6cd43491eb1346ce52f2a3904','b603b51bdad44036b75cfcdba4e25f3c',NULL,NULL);
INSERT INTO "comment" VALUES('87507b687c9b42c5a06ffdf2111a4694','16664ca6cd43491eb1346ce52f2a3904','944cc834d5634d89a6f615d87ef9a126',NULL,'Add jitter.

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
INSERT INTO "grade" VALUES('70ca25834c0a46afa734f6b18ecfdf06','b47235b2048741f28e8d3025abe81f7b','6da0500b19314c298cb7bd6e4f3464ba',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d1e815e0f71d4252857ed6a8ecf9cee9','b47235b2048741f28e8d3025abe81f7b','bbe227cd60414ca7ab5831e1746ff1ed',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d133968f66844936b137e5f5557750c0','b47235b2048741f28e8d3025abe81f7b','49b62192b7334a6facb412a964841fa4',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d7f5a42a27e94ebeb92e23015a8a4abd','b47235b2048741f28e8d3025abe81f7b','9e74e6cde1844ed684358f13df97f71e',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('1db63edde15d4f11a8c917d65b63dbc1','b47235b2048741f28e8d3025abe81f7b','ebc306d4fa584f2d9b706661e01eddd0',NULL,NULL,NULL,1);
INSERT INTO "grade" VALUES('0ae3d58756544a6d8ade0bbdff0a3665','16664ca6cd43491eb1346ce52f2a3904','6da0500b19314c298cb7bd6e4f3464ba',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('338efe031f2c4c04a8ca46f53513b3d4','16664ca6cd43491eb1346ce52f2a3904','bbe227cd60414ca7ab5831e1746ff1ed',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('61d1fddfa228482689c8d7f618b405b0','16664ca6cd43491eb1346ce52f2a3904','49b62192b7334a6facb412a964841fa4',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('6dd4c394824f463788d2db77bf18334c','16664ca6cd43491eb1346ce52f2a3904','9e74e6cde1844ed684358f13df97f71e',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('6abde7c3648d4ef19f3b765fb8159f48','16664ca6cd43491eb1346ce52f2a3904','ebc306d4fa584f2d9b706661e01eddd0',NULL,3.0,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('6da0500b19314c298cb7bd6e4f3464ba',4.0,'code');
INSERT INTO "grade_cells" VALUES('bbe227cd60414ca7ab5831e1746ff1ed',4.0,'code');
INSERT INTO "grade_cells" VALUES('49b62192b7334a6facb412a964841fa4',4.0,'code');
INSERT INTO "grade_cells" VALUES('9e74e6cde1844ed684358f13df97f71e',4.0,'code');
INSERT INTO "grade_cells" VALUES('ebc306d4fa584f2d9b706661e01eddd0',4.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('ac5ddaf4d2a44472a72a4af48fc85d2f','rate-limiter','9e2cc86e060048439c959b3cac4c8475','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('56778cf29a5c4351a622904e7208608b');
INSERT INTO "solution_cells" VALUES('b603b51bdad44036b75cfcdba4e25f3c');
INSERT INTO "solution_cells" VALUES('944cc834d5634d89a6f615d87ef9a126');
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
INSERT INTO "source_cell" VALUES('53438e2f25784e7aabb7c6da154664e2','bucket','code',0,'class TokenBucket:
    def __init__(self, clock, rate, capacity):
        # YOUR CODE HERE
        raise NotImplementedError()

    def take(self, n):
        # YOUR CODE HERE
        raise NotImplementedError()','277ae734c11ddafe8f2f7450a13921ed','ac5ddaf4d2a44472a72a4af48fc85d2f');
INSERT INTO "source_cell" VALUES('de43c8b331934a9ba1d30fb7915b5b5b','bucket-burst','code',1,'check("bucket.burst", TokenBucket)','5109dd0e99a395449e98d5375f2fbbab','ac5ddaf4d2a44472a72a4af48fc85d2f');
INSERT INTO "source_cell" VALUES('7a1c736b753c40fbaf114f871828f39d','bucket-refill','code',1,'check("bucket.refill", TokenBucket)','78954e13125806d935cd0df8b9cd5fdb','ac5ddaf4d2a44472a72a4af48fc85d2f');
INSERT INTO "source_cell" VALUES('2c6a5fe7ff364c6b880ad13a12d22fd5','bucket-cap','code',1,'check("bucket.cap", TokenBucket)','d369028c65c750751f59d33cd750d399','ac5ddaf4d2a44472a72a4af48fc85d2f');
INSERT INTO "source_cell" VALUES('ba1c865ceb1f4c9d96e1f988b2a35186','wait','code',0,'import math


def retry_after(tokens, n, rate):
    # YOUR CODE HERE
    raise NotImplementedError()','6bea7b6a47905a6b7ac6d6a4fdc9459e','ac5ddaf4d2a44472a72a4af48fc85d2f');
INSERT INTO "source_cell" VALUES('b79c36e48d6f49289531a88e6d461453','wait-seconds','code',1,'assert retry_after(tokens=0, n=4, rate=2) == 2
assert retry_after(tokens=0, n=1, rate=2) == 1, "round up"
### BEGIN HIDDEN TESTS
assert retry_after(tokens=917, n=3, rate=2) == 0
### END HIDDEN TESTS','8c2f9303af4b98ad3498aa2005bd62e2','ac5ddaf4d2a44472a72a4af48fc85d2f');
INSERT INTO "source_cell" VALUES('189e66d63ee44cfe8e05a38ad3e0abc9','limits-reasons','markdown',0,'YOUR ANSWER HERE','1b91b279d1212dcc4432471a54d3fb6b','ac5ddaf4d2a44472a72a4af48fc85d2f');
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
INSERT INTO "submitted_assignment" VALUES('bcf6b49bd6474c6f8a4ba82050707977','9e2cc86e060048439c959b3cac4c8475','ada',NULL,NULL);
INSERT INTO "submitted_assignment" VALUES('28045e3f11934900b8c9bd4bde6d61d3','9e2cc86e060048439c959b3cac4c8475','bob','2026-03-02 16:15:00.000000',NULL);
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
INSERT INTO "submitted_notebook" VALUES('b47235b2048741f28e8d3025abe81f7b','bcf6b49bd6474c6f8a4ba82050707977','ac5ddaf4d2a44472a72a4af48fc85d2f',0,NULL);
INSERT INTO "submitted_notebook" VALUES('16664ca6cd43491eb1346ce52f2a3904','28045e3f11934900b8c9bd4bde6d61d3','ac5ddaf4d2a44472a72a4af48fc85d2f',0,NULL);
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
