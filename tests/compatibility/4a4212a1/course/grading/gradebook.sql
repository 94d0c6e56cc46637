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
INSERT INTO "assignment" VALUES('869d67c24d644b9db2d299f7b09233f9','likes',NULL,'reliability');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('c22d7a62d63d4f608b659600104f6887','pn_counter-local','897746f60d334eed8a15bcc036ccd1ac','GradeCell');
INSERT INTO "base_cell" VALUES('56bbc9365848437d921c8622f025bea4','pn_counter-refuses','897746f60d334eed8a15bcc036ccd1ac','GradeCell');
INSERT INTO "base_cell" VALUES('d34bd6b166c140159d3e130fd55371fe','pn_counter-merge','897746f60d334eed8a15bcc036ccd1ac','GradeCell');
INSERT INTO "base_cell" VALUES('5318b8d79a8f44d287dba2ceef81f105','pn_counter-repeated','897746f60d334eed8a15bcc036ccd1ac','GradeCell');
INSERT INTO "base_cell" VALUES('b5976efa28264c209510f1d12c8172ed','pn_counter-restart','897746f60d334eed8a15bcc036ccd1ac','GradeCell');
INSERT INTO "base_cell" VALUES('1ddaf4c950f342aeb99155eab26f53d1','pn_counter-size','897746f60d334eed8a15bcc036ccd1ac','GradeCell');
INSERT INTO "base_cell" VALUES('b772320378e74d2fb19f0158a762b057','why','897746f60d334eed8a15bcc036ccd1ac','GradeCell');
INSERT INTO "base_cell" VALUES('7ed5c12a0a1c4a2c8a83bbebc37db0fb','pn_counter','897746f60d334eed8a15bcc036ccd1ac','SolutionCell');
INSERT INTO "base_cell" VALUES('bf4c1ad4d70e4559a7d3a16710e5d2f9','why','897746f60d334eed8a15bcc036ccd1ac','SolutionCell');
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
INSERT INTO "comment" VALUES('f13c78c8057d4716a8f60ee4e65dec8d','5ea4421f087f4ba4a54fbf29b09a0a65','7ed5c12a0a1c4a2c8a83bbebc37db0fb',NULL,NULL);
INSERT INTO "comment" VALUES('505798d8c1514838811fcd06182982f6','5ea4421f087f4ba4a54fbf29b09a0a65','bf4c1ad4d70e4559a7d3a16710e5d2f9',NULL,NULL);
INSERT INTO "comment" VALUES('80097ee69a1740d79aa995dce69452ae','91112032c62b4a5aa8baf093c8bd49ba','7ed5c12a0a1c4a2c8a83bbebc37db0fb',NULL,NULL);
INSERT INTO "comment" VALUES('4c5cc148e652483c8cd16e7ad6a301dc','91112032c62b4a5aa8baf093c8bd49ba','bf4c1ad4d70e4559a7d3a16710e5d2f9',NULL,NULL);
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
INSERT INTO "grade" VALUES('714aa645a4d34121a7a4594754f48dea','5ea4421f087f4ba4a54fbf29b09a0a65','c22d7a62d63d4f608b659600104f6887',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('03fb77fdc4e44b79b023f131388a7813','5ea4421f087f4ba4a54fbf29b09a0a65','56bbc9365848437d921c8622f025bea4',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('9b19ec7d7e8b477f8b50a7d96cfd4db3','5ea4421f087f4ba4a54fbf29b09a0a65','d34bd6b166c140159d3e130fd55371fe',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('390513a0177d4cd695084ac728abfa37','5ea4421f087f4ba4a54fbf29b09a0a65','5318b8d79a8f44d287dba2ceef81f105',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('2f27f04d17a44f0aaa355bc2abdd2b39','5ea4421f087f4ba4a54fbf29b09a0a65','b5976efa28264c209510f1d12c8172ed',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('bc4a367f9820490dbae856e3dd059cbb','5ea4421f087f4ba4a54fbf29b09a0a65','1ddaf4c950f342aeb99155eab26f53d1',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('889df9241c804471b0e4fce6606ef732','5ea4421f087f4ba4a54fbf29b09a0a65','b772320378e74d2fb19f0158a762b057',NULL,1.5,NULL,0);
INSERT INTO "grade" VALUES('4c193e4f58ab4503ae780d79000dbd61','91112032c62b4a5aa8baf093c8bd49ba','c22d7a62d63d4f608b659600104f6887',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('1d19b5ce7ebc42fb8b1a752d0c55b244','91112032c62b4a5aa8baf093c8bd49ba','56bbc9365848437d921c8622f025bea4',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d9782e72617e47599a3648f53f2765bf','91112032c62b4a5aa8baf093c8bd49ba','d34bd6b166c140159d3e130fd55371fe',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('8f97a5d71f3f4452a419886705f676aa','91112032c62b4a5aa8baf093c8bd49ba','5318b8d79a8f44d287dba2ceef81f105',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c7de5caf87fd427c8a730fd2b8552b52','91112032c62b4a5aa8baf093c8bd49ba','b5976efa28264c209510f1d12c8172ed',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('520ee3ab5fdc41389042e11adada4490','91112032c62b4a5aa8baf093c8bd49ba','1ddaf4c950f342aeb99155eab26f53d1',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('8b917bb3fa6a4134b3b312d95f8b7bcb','91112032c62b4a5aa8baf093c8bd49ba','b772320378e74d2fb19f0158a762b057',NULL,1.5,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('c22d7a62d63d4f608b659600104f6887',3.0,'code');
INSERT INTO "grade_cells" VALUES('56bbc9365848437d921c8622f025bea4',1.0,'code');
INSERT INTO "grade_cells" VALUES('d34bd6b166c140159d3e130fd55371fe',4.0,'code');
INSERT INTO "grade_cells" VALUES('5318b8d79a8f44d287dba2ceef81f105',3.0,'code');
INSERT INTO "grade_cells" VALUES('b5976efa28264c209510f1d12c8172ed',2.0,'code');
INSERT INTO "grade_cells" VALUES('1ddaf4c950f342aeb99155eab26f53d1',2.0,'code');
INSERT INTO "grade_cells" VALUES('b772320378e74d2fb19f0158a762b057',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('897746f60d334eed8a15bcc036ccd1ac','likes','869d67c24d644b9db2d299f7b09233f9','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('7ed5c12a0a1c4a2c8a83bbebc37db0fb');
INSERT INTO "solution_cells" VALUES('bf4c1ad4d70e4559a7d3a16710e5d2f9');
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
INSERT INTO "source_cell" VALUES('690478f5ba1242ff85829d04f8f1c817','pn_counter','code',0,'class PNCounter:
    def __init__(self, replica):
        self._replica = replica
        # Choose what to store (rule 6)
        # YOUR CODE HERE
        raise NotImplementedError()

    def increment(self, by=1):
        # Earn points (rules 1, 2)
        # YOUR CODE HERE
        raise NotImplementedError()

    def decrement(self, by=1):
        # Spend points (rules 1, 2)
        # YOUR CODE HERE
        raise NotImplementedError()

    def value(self):
        # Return the balance (rule 1)
        # YOUR CODE HERE
        raise NotImplementedError()

    def state(self):
        # Return what another replica''s merge needs
        # YOUR CODE HERE
        raise NotImplementedError()

    def merge(self, state):
        # Take in another replica''s totals (rules 3-6)
        # YOUR CODE HERE
        raise NotImplementedError()','549b172791e75cd9c182b11b9716df97','897746f60d334eed8a15bcc036ccd1ac');
INSERT INTO "source_cell" VALUES('7ad1f676aa8f44f6b64a2de3efd44d56','pn_counter-local','code',1,'check("pn_counter.local", PNCounter)','e429c3c11aaaf6a96805230e478958a2','897746f60d334eed8a15bcc036ccd1ac');
INSERT INTO "source_cell" VALUES('cab6109dc15f4724909e91098ce18cb9','pn_counter-refuses','code',1,'check("pn_counter.refuses", PNCounter)','38945911515901cf346702dd555b24fa','897746f60d334eed8a15bcc036ccd1ac');
INSERT INTO "source_cell" VALUES('5fa244df874d40a18e805910a60aa8a9','pn_counter-merge','code',1,'check("pn_counter.merge", PNCounter)','4768311b212fcdfa4e6fa5937167b078','897746f60d334eed8a15bcc036ccd1ac');
INSERT INTO "source_cell" VALUES('bff736d7ad724701a15fc3843094a8ba','pn_counter-repeated','code',1,'check("pn_counter.repeated", PNCounter)','a93a5afd32df3246a6a8ffc5c85ba7be','897746f60d334eed8a15bcc036ccd1ac');
INSERT INTO "source_cell" VALUES('a3063b40360d491c9becadb64daab243','pn_counter-restart','code',1,'check("pn_counter.restart", PNCounter)','434df597b8a5df1cdf015f0296391fec','897746f60d334eed8a15bcc036ccd1ac');
INSERT INTO "source_cell" VALUES('a69f2693a95b40578fd44f0c7b478309','pn_counter-size','code',1,'check("pn_counter.size", PNCounter)','c0e7699c37209b85d0b5ec616957535a','897746f60d334eed8a15bcc036ccd1ac');
INSERT INTO "source_cell" VALUES('1022db13ad024c34b143aa3823adf090','why','markdown',0,'YOUR ANSWER HERE','91ce647a1fea1c5e62da5f8372244719','897746f60d334eed8a15bcc036ccd1ac');
CREATE TABLE student (
	id VARCHAR(128) NOT NULL, 
	first_name VARCHAR(128), 
	last_name VARCHAR(128), 
	email VARCHAR(128), 
	lms_user_id VARCHAR(128), 
	PRIMARY KEY (id)
);
INSERT INTO "student" VALUES('bob',NULL,NULL,NULL,NULL);
INSERT INTO "student" VALUES('ada',NULL,NULL,NULL,NULL);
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
INSERT INTO "submitted_assignment" VALUES('12c068c4b4f24836836cb337bcea9ce0','869d67c24d644b9db2d299f7b09233f9','bob','2027-01-05 14:11:50.965978',NULL);
INSERT INTO "submitted_assignment" VALUES('3fde7d2318c149e7a8df7de55b33d6f4','869d67c24d644b9db2d299f7b09233f9','ada','2027-01-05 14:11:49.229294',NULL);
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
INSERT INTO "submitted_notebook" VALUES('5ea4421f087f4ba4a54fbf29b09a0a65','12c068c4b4f24836836cb337bcea9ce0','897746f60d334eed8a15bcc036ccd1ac',0,NULL);
INSERT INTO "submitted_notebook" VALUES('91112032c62b4a5aa8baf093c8bd49ba','3fde7d2318c149e7a8df7de55b33d6f4','897746f60d334eed8a15bcc036ccd1ac',0,NULL);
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
