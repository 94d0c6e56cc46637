BEGIN TRANSACTION;
CREATE TABLE comment (question TEXT, text TEXT, UNIQUE (question, text));
INSERT INTO "comment" VALUES('rate-limiter/rate-limiter/limits-reasons','Add jitter.');
INSERT INTO "comment" VALUES('rate-limiter/rate-limiter/limits-reasons','Почему 80?');
CREATE TABLE lease (view TEXT PRIMARY KEY, question TEXT, student TEXT, grader TEXT, expires REAL);
INSERT INTO "lease" VALUES('view','rate-limiter/rate-limiter/limits-reasons','ada','grader',1.79915842651181149486e+09);
COMMIT;
