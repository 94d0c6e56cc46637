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
INSERT INTO "assignment" VALUES('35519f999fbf4082a7c1d2ee3a769a24','likes',NULL,'reliability');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('5b1b4334c3ba4c9ca8b7e352143fdeea','pn_counter-local','2516d72886e34698893f7bb5cd82775b','GradeCell');
INSERT INTO "base_cell" VALUES('35b2dee75dea49a6988ff7f0bceb657b','pn_counter-refuses','2516d72886e34698893f7bb5cd82775b','GradeCell');
INSERT INTO "base_cell" VALUES('0145dd3245bd4939baa7443a472c2f21','pn_counter-merge','2516d72886e34698893f7bb5cd82775b','GradeCell');
INSERT INTO "base_cell" VALUES('09f444b187d84f30919de21f9849f5ec','pn_counter-repeated','2516d72886e34698893f7bb5cd82775b','GradeCell');
INSERT INTO "base_cell" VALUES('446c16a3a3964079a5ba80cb7dcbbae9','pn_counter-restart','2516d72886e34698893f7bb5cd82775b','GradeCell');
INSERT INTO "base_cell" VALUES('3e893d69a4ce451da3f7e8b3e723cb09','pn_counter-size','2516d72886e34698893f7bb5cd82775b','GradeCell');
INSERT INTO "base_cell" VALUES('04885cd618fc413e92fd37fb82efef0d','why','2516d72886e34698893f7bb5cd82775b','GradeCell');
INSERT INTO "base_cell" VALUES('49e3a63f71f5436a852634fd1cc595fe','pn_counter','2516d72886e34698893f7bb5cd82775b','SolutionCell');
INSERT INTO "base_cell" VALUES('6b12c1b4e1bc48e5b549cac1318456b4','why','2516d72886e34698893f7bb5cd82775b','SolutionCell');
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
INSERT INTO "comment" VALUES('4379832f7e734c58b171548e9e11f5ff','673e826cfb4a4eeba37a10e50c3f303f','49e3a63f71f5436a852634fd1cc595fe',NULL,NULL);
INSERT INTO "comment" VALUES('51ea22dda5814dde9579ea7e4bd606e9','673e826cfb4a4eeba37a10e50c3f303f','6b12c1b4e1bc48e5b549cac1318456b4',NULL,NULL);
INSERT INTO "comment" VALUES('33b32fba74e74df88ee98d565d81a7f0','a5570c0bfc924fe089ab0dbd41cefb56','49e3a63f71f5436a852634fd1cc595fe',NULL,NULL);
INSERT INTO "comment" VALUES('98634378da254ea0baf38cd4e74266b0','a5570c0bfc924fe089ab0dbd41cefb56','6b12c1b4e1bc48e5b549cac1318456b4',NULL,NULL);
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
INSERT INTO "grade" VALUES('92bf72f5dadb432ea5532c1e584f3eba','673e826cfb4a4eeba37a10e50c3f303f','5b1b4334c3ba4c9ca8b7e352143fdeea',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d6b90a9628a649d5bad4acfa7fd10155','673e826cfb4a4eeba37a10e50c3f303f','35b2dee75dea49a6988ff7f0bceb657b',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('cd161cb1eac54db688188a5460490024','673e826cfb4a4eeba37a10e50c3f303f','0145dd3245bd4939baa7443a472c2f21',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('f2fb80c39cab4245b420cd803707ce8a','673e826cfb4a4eeba37a10e50c3f303f','09f444b187d84f30919de21f9849f5ec',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('9446952f355844f79c64656b13a16863','673e826cfb4a4eeba37a10e50c3f303f','446c16a3a3964079a5ba80cb7dcbbae9',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('edadab62dbe54deab3c5788929ab834e','673e826cfb4a4eeba37a10e50c3f303f','3e893d69a4ce451da3f7e8b3e723cb09',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('7671f2ebea784329bec6001ad5b8399b','673e826cfb4a4eeba37a10e50c3f303f','04885cd618fc413e92fd37fb82efef0d',NULL,1.5,NULL,0);
INSERT INTO "grade" VALUES('6fe4b4c933d14013aea9fc6a3f80c26a','a5570c0bfc924fe089ab0dbd41cefb56','5b1b4334c3ba4c9ca8b7e352143fdeea',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d517a7f9738d4cd2a51db8588f6a5cc3','a5570c0bfc924fe089ab0dbd41cefb56','35b2dee75dea49a6988ff7f0bceb657b',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('082feb681538462bbcecf4cb8aa2d444','a5570c0bfc924fe089ab0dbd41cefb56','0145dd3245bd4939baa7443a472c2f21',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('6427a344e2a44193abd5d085612dcd4b','a5570c0bfc924fe089ab0dbd41cefb56','09f444b187d84f30919de21f9849f5ec',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('3be9e154d12d4eccbae64017418d1af6','a5570c0bfc924fe089ab0dbd41cefb56','446c16a3a3964079a5ba80cb7dcbbae9',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('ceb97502839c432f85ee45efe4d7cd2d','a5570c0bfc924fe089ab0dbd41cefb56','3e893d69a4ce451da3f7e8b3e723cb09',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('a05fd9b21e5c47ca86ba07ed75593fe4','a5570c0bfc924fe089ab0dbd41cefb56','04885cd618fc413e92fd37fb82efef0d',NULL,1.5,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('5b1b4334c3ba4c9ca8b7e352143fdeea',3.0,'code');
INSERT INTO "grade_cells" VALUES('35b2dee75dea49a6988ff7f0bceb657b',1.0,'code');
INSERT INTO "grade_cells" VALUES('0145dd3245bd4939baa7443a472c2f21',4.0,'code');
INSERT INTO "grade_cells" VALUES('09f444b187d84f30919de21f9849f5ec',3.0,'code');
INSERT INTO "grade_cells" VALUES('446c16a3a3964079a5ba80cb7dcbbae9',2.0,'code');
INSERT INTO "grade_cells" VALUES('3e893d69a4ce451da3f7e8b3e723cb09',2.0,'code');
INSERT INTO "grade_cells" VALUES('04885cd618fc413e92fd37fb82efef0d',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('2516d72886e34698893f7bb5cd82775b','likes','35519f999fbf4082a7c1d2ee3a769a24','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('49e3a63f71f5436a852634fd1cc595fe');
INSERT INTO "solution_cells" VALUES('6b12c1b4e1bc48e5b549cac1318456b4');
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
INSERT INTO "source_cell" VALUES('73863d9399bc4e108ae5fa9bc801e9b7','pn_counter','code',0,'class PNCounter:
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
        raise NotImplementedError()','549b172791e75cd9c182b11b9716df97','2516d72886e34698893f7bb5cd82775b');
INSERT INTO "source_cell" VALUES('e42e596a1dea47db94ad67d67311735c','pn_counter-local','code',1,'check("pn_counter.local", PNCounter)','e429c3c11aaaf6a96805230e478958a2','2516d72886e34698893f7bb5cd82775b');
INSERT INTO "source_cell" VALUES('89d5e4305e5d4928b63262441307f617','pn_counter-refuses','code',1,'check("pn_counter.refuses", PNCounter)','38945911515901cf346702dd555b24fa','2516d72886e34698893f7bb5cd82775b');
INSERT INTO "source_cell" VALUES('bfd4e78db12143e29921147de41e091d','pn_counter-merge','code',1,'check("pn_counter.merge", PNCounter)','4768311b212fcdfa4e6fa5937167b078','2516d72886e34698893f7bb5cd82775b');
INSERT INTO "source_cell" VALUES('5c9ffc0aa8f84c49b9bd37b0a3eabe34','pn_counter-repeated','code',1,'check("pn_counter.repeated", PNCounter)','a93a5afd32df3246a6a8ffc5c85ba7be','2516d72886e34698893f7bb5cd82775b');
INSERT INTO "source_cell" VALUES('bb5972259dd9409f8b0b9fc3725fa4c1','pn_counter-restart','code',1,'check("pn_counter.restart", PNCounter)','434df597b8a5df1cdf015f0296391fec','2516d72886e34698893f7bb5cd82775b');
INSERT INTO "source_cell" VALUES('06af00f3e6d14a96be36c041bf470885','pn_counter-size','code',1,'check("pn_counter.size", PNCounter)','c0e7699c37209b85d0b5ec616957535a','2516d72886e34698893f7bb5cd82775b');
INSERT INTO "source_cell" VALUES('919f25d209514c2db6b5cfc218a25bd0','why','markdown',0,'YOUR ANSWER HERE','91ce647a1fea1c5e62da5f8372244719','2516d72886e34698893f7bb5cd82775b');
CREATE TABLE student (
	id VARCHAR(128) NOT NULL, 
	first_name VARCHAR(128), 
	last_name VARCHAR(128), 
	email VARCHAR(128), 
	lms_user_id VARCHAR(128), 
	PRIMARY KEY (id)
);
INSERT INTO "student" VALUES('ada',NULL,NULL,NULL,NULL);
INSERT INTO "student" VALUES('bob',NULL,NULL,NULL,NULL);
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
INSERT INTO "submitted_assignment" VALUES('9672b809d667436483d725a2c3175898','35519f999fbf4082a7c1d2ee3a769a24','ada','2027-01-01 02:31:04.495680',NULL);
INSERT INTO "submitted_assignment" VALUES('61f7f3be129741f5a57ea938e4a26ffe','35519f999fbf4082a7c1d2ee3a769a24','bob','2027-01-01 02:31:06.737174',NULL);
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
INSERT INTO "submitted_notebook" VALUES('673e826cfb4a4eeba37a10e50c3f303f','9672b809d667436483d725a2c3175898','2516d72886e34698893f7bb5cd82775b',0,NULL);
INSERT INTO "submitted_notebook" VALUES('a5570c0bfc924fe089ab0dbd41cefb56','61f7f3be129741f5a57ea938e4a26ffe','2516d72886e34698893f7bb5cd82775b',0,NULL);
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
