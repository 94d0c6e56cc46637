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
INSERT INTO "assignment" VALUES('0ca74561464f4e24b548cad886220b15','likes',NULL,'reliability');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('311a644e8264415f8d43dfb849f2f9f1','pn_counter-local','6c65bffabf6d4c68a60894f802b3742a','GradeCell');
INSERT INTO "base_cell" VALUES('54b91c92c20e44b1a60af6dd4073757a','pn_counter-refuses','6c65bffabf6d4c68a60894f802b3742a','GradeCell');
INSERT INTO "base_cell" VALUES('e886c21acd614de4967c2903ef45568f','pn_counter-merge','6c65bffabf6d4c68a60894f802b3742a','GradeCell');
INSERT INTO "base_cell" VALUES('f91850cbf77f4425bd6f05d8e07d2622','pn_counter-repeated','6c65bffabf6d4c68a60894f802b3742a','GradeCell');
INSERT INTO "base_cell" VALUES('8f2925eb8b2e477980c072765b7175d5','pn_counter-restart','6c65bffabf6d4c68a60894f802b3742a','GradeCell');
INSERT INTO "base_cell" VALUES('43e471e1d4cb4276828d06e84dbf95c8','pn_counter-size','6c65bffabf6d4c68a60894f802b3742a','GradeCell');
INSERT INTO "base_cell" VALUES('9cf33ad98a2d4a72bfd87ec14fdcf8ce','why','6c65bffabf6d4c68a60894f802b3742a','GradeCell');
INSERT INTO "base_cell" VALUES('0e70d85f911f462e97c4af7fac20881b','pn_counter','6c65bffabf6d4c68a60894f802b3742a','SolutionCell');
INSERT INTO "base_cell" VALUES('5083bc0509c04c8ab378835e1fe51829','why','6c65bffabf6d4c68a60894f802b3742a','SolutionCell');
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
INSERT INTO "comment" VALUES('00ee407b45f6439c9ef2357d9bd883de','1924abc35ea74cf0b6883cd09968a43d','0e70d85f911f462e97c4af7fac20881b',NULL,NULL);
INSERT INTO "comment" VALUES('11b1a169d10846f1a3c55f4f7d999cba','1924abc35ea74cf0b6883cd09968a43d','5083bc0509c04c8ab378835e1fe51829',NULL,NULL);
INSERT INTO "comment" VALUES('0d908786f7b7496a813465b8abde91a2','dc20c3bcf6a547c6977faa89d2741044','0e70d85f911f462e97c4af7fac20881b',NULL,NULL);
INSERT INTO "comment" VALUES('6916e38268594f3fbdbcc13eee1d3eb8','dc20c3bcf6a547c6977faa89d2741044','5083bc0509c04c8ab378835e1fe51829',NULL,NULL);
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
INSERT INTO "grade" VALUES('906eb3d1fc7041aab914a3eca1ee74fe','1924abc35ea74cf0b6883cd09968a43d','311a644e8264415f8d43dfb849f2f9f1',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('29aa4422af194346b3adaff0b25b94db','1924abc35ea74cf0b6883cd09968a43d','54b91c92c20e44b1a60af6dd4073757a',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('45eeda412a654143809327b2592e8971','1924abc35ea74cf0b6883cd09968a43d','e886c21acd614de4967c2903ef45568f',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d4aab3e470814dd9a588a813c107df96','1924abc35ea74cf0b6883cd09968a43d','f91850cbf77f4425bd6f05d8e07d2622',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('59eef9be13344dbd9ba6d9a2cd1fa2d1','1924abc35ea74cf0b6883cd09968a43d','8f2925eb8b2e477980c072765b7175d5',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('b5d5aaa44113459e803f9da071de91c6','1924abc35ea74cf0b6883cd09968a43d','43e471e1d4cb4276828d06e84dbf95c8',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d9d035f2bfa7400294ab444951679ac2','1924abc35ea74cf0b6883cd09968a43d','9cf33ad98a2d4a72bfd87ec14fdcf8ce',NULL,1.5,NULL,0);
INSERT INTO "grade" VALUES('fb329294f8ae42718beccab0a10dd071','dc20c3bcf6a547c6977faa89d2741044','311a644e8264415f8d43dfb849f2f9f1',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('8a8fc0096f0642209180140b8c422039','dc20c3bcf6a547c6977faa89d2741044','54b91c92c20e44b1a60af6dd4073757a',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('54114efd0eeb4dd397efe2d517b016fa','dc20c3bcf6a547c6977faa89d2741044','e886c21acd614de4967c2903ef45568f',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('a5dc4503fed74cbbb6c77bfff3800908','dc20c3bcf6a547c6977faa89d2741044','f91850cbf77f4425bd6f05d8e07d2622',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('42f35b25825d47ea809fcfd417baae1f','dc20c3bcf6a547c6977faa89d2741044','8f2925eb8b2e477980c072765b7175d5',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('249b5d0c2302497c90c4cd432aa22ab5','dc20c3bcf6a547c6977faa89d2741044','43e471e1d4cb4276828d06e84dbf95c8',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('52b55bc14ecf4a3e890c7721a20f4a69','dc20c3bcf6a547c6977faa89d2741044','9cf33ad98a2d4a72bfd87ec14fdcf8ce',NULL,1.5,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('311a644e8264415f8d43dfb849f2f9f1',3.0,'code');
INSERT INTO "grade_cells" VALUES('54b91c92c20e44b1a60af6dd4073757a',1.0,'code');
INSERT INTO "grade_cells" VALUES('e886c21acd614de4967c2903ef45568f',4.0,'code');
INSERT INTO "grade_cells" VALUES('f91850cbf77f4425bd6f05d8e07d2622',3.0,'code');
INSERT INTO "grade_cells" VALUES('8f2925eb8b2e477980c072765b7175d5',2.0,'code');
INSERT INTO "grade_cells" VALUES('43e471e1d4cb4276828d06e84dbf95c8',2.0,'code');
INSERT INTO "grade_cells" VALUES('9cf33ad98a2d4a72bfd87ec14fdcf8ce',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('6c65bffabf6d4c68a60894f802b3742a','likes','0ca74561464f4e24b548cad886220b15','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('0e70d85f911f462e97c4af7fac20881b');
INSERT INTO "solution_cells" VALUES('5083bc0509c04c8ab378835e1fe51829');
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
INSERT INTO "source_cell" VALUES('71ad9f91b2bc4dddb008e06023238a08','pn_counter','code',0,'class PNCounter:
    def __init__(self, replica):
        self._replica = replica
        # Running totals of increments and decrements, keyed by replica.
        self._added = {}
        self._subtracted = {}

    def increment(self, by=1):
        # YOUR CODE HERE
        raise NotImplementedError()

    def decrement(self, by=1):
        # YOUR CODE HERE
        raise NotImplementedError()

    def _count(self, counts, by):
        """Add `by` to this replica''s total in `counts`, which is either `_added` or `_subtracted`."""
        if by < 0:
            raise ValueError(f"{by} is negative")
        counts[self._replica] = counts.get(self._replica, 0) + by

    def value(self):
        # YOUR CODE HERE
        raise NotImplementedError()

    def state(self):
        return {"added": self._added, "subtracted": self._subtracted}

    def merge(self, state):
        # YOUR CODE HERE
        raise NotImplementedError()','ae530f96ca3a5e9fe380c733978caa4d','6c65bffabf6d4c68a60894f802b3742a');
INSERT INTO "source_cell" VALUES('c80dd282f8284e2ab980fe2ad0b40419','pn_counter-local','code',1,'check("pn_counter.local", PNCounter)','e429c3c11aaaf6a96805230e478958a2','6c65bffabf6d4c68a60894f802b3742a');
INSERT INTO "source_cell" VALUES('1133fd4fe5484fe7ab41fd790e6ccff1','pn_counter-refuses','code',1,'check("pn_counter.refuses", PNCounter)','38945911515901cf346702dd555b24fa','6c65bffabf6d4c68a60894f802b3742a');
INSERT INTO "source_cell" VALUES('5246e475f22c439baeae9f77f106ed1e','pn_counter-merge','code',1,'check("pn_counter.merge", PNCounter)','4768311b212fcdfa4e6fa5937167b078','6c65bffabf6d4c68a60894f802b3742a');
INSERT INTO "source_cell" VALUES('fd7c1ca13fd24b11a5fc1fd679e024ac','pn_counter-repeated','code',1,'check("pn_counter.repeated", PNCounter)','a93a5afd32df3246a6a8ffc5c85ba7be','6c65bffabf6d4c68a60894f802b3742a');
INSERT INTO "source_cell" VALUES('64df76839e714b85827ba26a29edc7d2','pn_counter-restart','code',1,'check("pn_counter.restart", PNCounter)','434df597b8a5df1cdf015f0296391fec','6c65bffabf6d4c68a60894f802b3742a');
INSERT INTO "source_cell" VALUES('c1a8e706962f4db186cfc10a5bdf6b75','pn_counter-size','code',1,'check("pn_counter.size", PNCounter)','c0e7699c37209b85d0b5ec616957535a','6c65bffabf6d4c68a60894f802b3742a');
INSERT INTO "source_cell" VALUES('47fffb5e591d496da390cf2f584db52d','why','markdown',0,'YOUR ANSWER HERE','91ce647a1fea1c5e62da5f8372244719','6c65bffabf6d4c68a60894f802b3742a');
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
INSERT INTO "submitted_assignment" VALUES('0c0c025aea9447d6ba4c285dd995d153','0ca74561464f4e24b548cad886220b15','bob','2026-12-27 13:32:37.474448',NULL);
INSERT INTO "submitted_assignment" VALUES('187c25bc52544e35a036eb9734041869','0ca74561464f4e24b548cad886220b15','ada','2026-12-27 13:32:13.535980',NULL);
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
INSERT INTO "submitted_notebook" VALUES('1924abc35ea74cf0b6883cd09968a43d','0c0c025aea9447d6ba4c285dd995d153','6c65bffabf6d4c68a60894f802b3742a',0,NULL);
INSERT INTO "submitted_notebook" VALUES('dc20c3bcf6a547c6977faa89d2741044','187c25bc52544e35a036eb9734041869','6c65bffabf6d4c68a60894f802b3742a',0,NULL);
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
