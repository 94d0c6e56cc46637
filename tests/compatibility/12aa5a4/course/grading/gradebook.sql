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
INSERT INTO "assignment" VALUES('0e98dbcddb1d48b99be4f34cc1f42634','likes',NULL,'reliability');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('d27d1fd66ba044e4ba60c8248ac6463b','pn_counter-local','4707d4321796470994dd4106da2ac6aa','GradeCell');
INSERT INTO "base_cell" VALUES('08d267c326b64951b3e43dac2f8bcfd0','pn_counter-refuses','4707d4321796470994dd4106da2ac6aa','GradeCell');
INSERT INTO "base_cell" VALUES('3c0f38e3ff9348809350da7e3d35f758','pn_counter-merge','4707d4321796470994dd4106da2ac6aa','GradeCell');
INSERT INTO "base_cell" VALUES('b9ceb9671f084b02aebf74dd4114725f','pn_counter-repeated','4707d4321796470994dd4106da2ac6aa','GradeCell');
INSERT INTO "base_cell" VALUES('35c7cf009ed04251ae0e5e33547eaf12','pn_counter-restart','4707d4321796470994dd4106da2ac6aa','GradeCell');
INSERT INTO "base_cell" VALUES('0941472b719444a1a68a00fd52d90213','pn_counter-size','4707d4321796470994dd4106da2ac6aa','GradeCell');
INSERT INTO "base_cell" VALUES('a824ee5521954fa8a0bf698969075c3d','why','4707d4321796470994dd4106da2ac6aa','GradeCell');
INSERT INTO "base_cell" VALUES('7433cbd01f744d5ba733887dccf8c5d4','pn_counter','4707d4321796470994dd4106da2ac6aa','SolutionCell');
INSERT INTO "base_cell" VALUES('8f94817e766a468095230488c527e2f6','why','4707d4321796470994dd4106da2ac6aa','SolutionCell');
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
INSERT INTO "comment" VALUES('e01c1b32097042c28600c688d67fbaae','0a9a3366b93a479b93be481db7f94ca0','7433cbd01f744d5ba733887dccf8c5d4',NULL,NULL);
INSERT INTO "comment" VALUES('0f54a7c2ca5a4723ba83d94f06a99b5b','0a9a3366b93a479b93be481db7f94ca0','8f94817e766a468095230488c527e2f6',NULL,NULL);
INSERT INTO "comment" VALUES('54261939351a4a0289c7573883b6bbce','c810ccf621cd4cd7af3d53296c02cbc3','7433cbd01f744d5ba733887dccf8c5d4',NULL,NULL);
INSERT INTO "comment" VALUES('86c4dc45c9b14eaf9304771292df5d3e','c810ccf621cd4cd7af3d53296c02cbc3','8f94817e766a468095230488c527e2f6',NULL,NULL);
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
INSERT INTO "grade" VALUES('e1ed04c5a5df4b729f75b4a57498fa57','0a9a3366b93a479b93be481db7f94ca0','d27d1fd66ba044e4ba60c8248ac6463b',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('f92c3d60f2af463fb746f6a06f5d6211','0a9a3366b93a479b93be481db7f94ca0','08d267c326b64951b3e43dac2f8bcfd0',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('f5a2a1a637c1455698505f70b8bcb8b6','0a9a3366b93a479b93be481db7f94ca0','3c0f38e3ff9348809350da7e3d35f758',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('52b97b663d254a0ea8c21f8c57ee1760','0a9a3366b93a479b93be481db7f94ca0','b9ceb9671f084b02aebf74dd4114725f',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('7a1417469f224a2f9339296a4c69974a','0a9a3366b93a479b93be481db7f94ca0','35c7cf009ed04251ae0e5e33547eaf12',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c008eabe6bb241049aaea49990b71159','0a9a3366b93a479b93be481db7f94ca0','0941472b719444a1a68a00fd52d90213',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('982cd78ab16843da84a9f2d55fcc2bea','0a9a3366b93a479b93be481db7f94ca0','a824ee5521954fa8a0bf698969075c3d',NULL,1.5,NULL,0);
INSERT INTO "grade" VALUES('fcbb8b0d05ae47708d65cb5a291b4605','c810ccf621cd4cd7af3d53296c02cbc3','d27d1fd66ba044e4ba60c8248ac6463b',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('46fa4d82a208405d9ddb7a6e8787c236','c810ccf621cd4cd7af3d53296c02cbc3','08d267c326b64951b3e43dac2f8bcfd0',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('59fdcc1dd7df46728b3e190820a93d93','c810ccf621cd4cd7af3d53296c02cbc3','3c0f38e3ff9348809350da7e3d35f758',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('14949eb01cfd40cb969bea41d2acb6dd','c810ccf621cd4cd7af3d53296c02cbc3','b9ceb9671f084b02aebf74dd4114725f',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('063cb002a0654fc797b0c0440790701d','c810ccf621cd4cd7af3d53296c02cbc3','35c7cf009ed04251ae0e5e33547eaf12',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('b3a81f45c99e493da5ac227a1f2a2780','c810ccf621cd4cd7af3d53296c02cbc3','0941472b719444a1a68a00fd52d90213',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('5f3897455c664b8e95ae5f80c46febc8','c810ccf621cd4cd7af3d53296c02cbc3','a824ee5521954fa8a0bf698969075c3d',NULL,1.5,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('d27d1fd66ba044e4ba60c8248ac6463b',3.0,'code');
INSERT INTO "grade_cells" VALUES('08d267c326b64951b3e43dac2f8bcfd0',1.0,'code');
INSERT INTO "grade_cells" VALUES('3c0f38e3ff9348809350da7e3d35f758',4.0,'code');
INSERT INTO "grade_cells" VALUES('b9ceb9671f084b02aebf74dd4114725f',3.0,'code');
INSERT INTO "grade_cells" VALUES('35c7cf009ed04251ae0e5e33547eaf12',2.0,'code');
INSERT INTO "grade_cells" VALUES('0941472b719444a1a68a00fd52d90213',2.0,'code');
INSERT INTO "grade_cells" VALUES('a824ee5521954fa8a0bf698969075c3d',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('4707d4321796470994dd4106da2ac6aa','likes','0e98dbcddb1d48b99be4f34cc1f42634','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('7433cbd01f744d5ba733887dccf8c5d4');
INSERT INTO "solution_cells" VALUES('8f94817e766a468095230488c527e2f6');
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
INSERT INTO "source_cell" VALUES('02ee7c86c49e4b5fb09f1683bdbee1ef','pn_counter','code',0,'class PNCounter:
    def __init__(self, replica):
        self._replica = replica
        # By replica: how much it has ever added, and how much it has ever taken away.
        self._added = {}
        self._taken = {}

    def increment(self, by=1):
        # YOUR CODE HERE
        raise NotImplementedError()

    def decrement(self, by=1):
        # YOUR CODE HERE
        raise NotImplementedError()

    def _count(self, counts, by):
        """Add `by` to this replica''s number in `counts`, which is one of the two dicts."""
        if by < 0:
            raise ValueError(f"{by} is negative")
        counts[self._replica] = counts.get(self._replica, 0) + by

    def value(self):
        # YOUR CODE HERE
        raise NotImplementedError()

    def state(self):
        return {"added": self._added, "taken": self._taken}

    def merge(self, state):
        # YOUR CODE HERE
        raise NotImplementedError()','78aaf066fae861a28b30abb330c99050','4707d4321796470994dd4106da2ac6aa');
INSERT INTO "source_cell" VALUES('a03e5d83bdb44d728eea0a64cc598f74','pn_counter-local','code',1,'check("pn_counter.local", PNCounter)','e429c3c11aaaf6a96805230e478958a2','4707d4321796470994dd4106da2ac6aa');
INSERT INTO "source_cell" VALUES('7bc2d0dd2ea3435380c46c54b13b72f0','pn_counter-refuses','code',1,'check("pn_counter.refuses", PNCounter)','38945911515901cf346702dd555b24fa','4707d4321796470994dd4106da2ac6aa');
INSERT INTO "source_cell" VALUES('598ca7e8fd8d4486aab2e1c2b30417e3','pn_counter-merge','code',1,'check("pn_counter.merge", PNCounter)','4768311b212fcdfa4e6fa5937167b078','4707d4321796470994dd4106da2ac6aa');
INSERT INTO "source_cell" VALUES('75d5bcafa7f24deeb3742e6fe225adfa','pn_counter-repeated','code',1,'check("pn_counter.repeated", PNCounter)','a93a5afd32df3246a6a8ffc5c85ba7be','4707d4321796470994dd4106da2ac6aa');
INSERT INTO "source_cell" VALUES('ddf8ff6a070d4a00b6871394871c1e73','pn_counter-restart','code',1,'check("pn_counter.restart", PNCounter)','434df597b8a5df1cdf015f0296391fec','4707d4321796470994dd4106da2ac6aa');
INSERT INTO "source_cell" VALUES('295ed6b5a0114f6cbede6c2aeac0e18e','pn_counter-size','code',1,'check("pn_counter.size", PNCounter)','c0e7699c37209b85d0b5ec616957535a','4707d4321796470994dd4106da2ac6aa');
INSERT INTO "source_cell" VALUES('a51444580ddf4976a1ce5ea8d4d1e40b','why','markdown',0,'YOUR ANSWER HERE','91ce647a1fea1c5e62da5f8372244719','4707d4321796470994dd4106da2ac6aa');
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
INSERT INTO "submitted_assignment" VALUES('e62a04ff36e44a0f88b9eb8e972ac472','0e98dbcddb1d48b99be4f34cc1f42634','bob','2026-12-25 20:17:48.708478',NULL);
INSERT INTO "submitted_assignment" VALUES('62c67c66c3dd4b559f1a79be8f7785cc','0e98dbcddb1d48b99be4f34cc1f42634','ada','2026-12-25 20:17:31.538695',NULL);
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
INSERT INTO "submitted_notebook" VALUES('0a9a3366b93a479b93be481db7f94ca0','e62a04ff36e44a0f88b9eb8e972ac472','4707d4321796470994dd4106da2ac6aa',0,NULL);
INSERT INTO "submitted_notebook" VALUES('c810ccf621cd4cd7af3d53296c02cbc3','62c67c66c3dd4b559f1a79be8f7785cc','4707d4321796470994dd4106da2ac6aa',0,NULL);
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
