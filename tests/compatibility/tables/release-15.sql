-- Release 15 (commit fecdd361c) wrote these rows to PostgreSQL 15 on 2027-01-10, when it ran ShopApplication.
-- StoredTablesContract opens them. Do not edit them.
--
-- Both processes had a node on loopback, on the host "app1".
--
-- The first process completed "reports" and "backups", failed in "audits", exceeded the time limit of
-- "imports", and declined work during "exports" and between the two calls of "mails". It then shut down.
--
-- The second process ran "reports" on request, and repeated "mails" with the last retry. It was killed
-- between the two calls of "mails", during "payouts" and "backups", which had committed nothing, during
-- "invoices", which had committed, and during the listener for order 42. It had reported that "backups"
-- hung, and the connection on which "payouts" had an open transaction.

-- These are the release's scripts for PostgreSQL, which H2 accepts too.

CREATE TABLE IF NOT EXISTS MEMBERSHIP_SEED (
	MESH VARCHAR(255) NOT NULL,
	URI VARCHAR(259) NOT NULL,
	RENEWED BIGINT NOT NULL,
	PRIMARY KEY (MESH, URI)
);

CREATE TABLE IF NOT EXISTS MEMBERSHIP_SESSION (
	ID BIGINT NOT NULL PRIMARY KEY,
	URI VARCHAR(259) NOT NULL,
	BOOT_ID BIGINT NOT NULL,
	RENEWED BIGINT NOT NULL,
	ENDED VARCHAR(20),
	OFFERS TEXT,
	WANTS TEXT,
	HEIR VARCHAR(200)
);

CREATE TABLE IF NOT EXISTS MEMBERSHIP_WORK (
	NAME VARCHAR(200) NOT NULL PRIMARY KEY,
	EPOCH BIGINT NOT NULL,
	SESSION_ID BIGINT NOT NULL,
	SINCE BIGINT NOT NULL,
	REASON VARCHAR(20) NOT NULL
);

CREATE TABLE IF NOT EXISTS MEMBERSHIP_CRON (
	JOB VARCHAR(255) NOT NULL PRIMARY KEY,
	WORK_NAME VARCHAR(200) NOT NULL,
	DONE BIGINT NOT NULL
);

CREATE TABLE IF NOT EXISTS MEMBERSHIP_TASK (
	KIND VARCHAR(255) NOT NULL,
	ID VARCHAR(36) NOT NULL,
	SESSION_ID BIGINT NOT NULL,
	PRIMARY KEY (KIND, ID)
);

CREATE TABLE IF NOT EXISTS MEMBERSHIP_JOB (
	JOB VARCHAR(255) NOT NULL PRIMARY KEY,
	WORK_NAME VARCHAR(200) NOT NULL,
	NAME VARCHAR(255) NOT NULL,
	SCHEDULE VARCHAR(255),
	CALLER VARCHAR(500),
	CREATED BIGINT NOT NULL,
	REQUESTED BIGINT NOT NULL
);

CREATE TABLE IF NOT EXISTS MEMBERSHIP_RUN (
	JOB VARCHAR(255) NOT NULL,
	SEQ BIGINT NOT NULL,
	TRIGGER_TIME BIGINT NOT NULL,
	CAUSE VARCHAR(20) NOT NULL,
	MISSED INT NOT NULL,
	ATTEMPT INT NOT NULL,
	RETRIES_LEFT INT NOT NULL,
	REPETITION VARCHAR(20) NOT NULL,
	RESUMED INT NOT NULL,
	HOLDER VARCHAR(259) NOT NULL,
	EPOCH BIGINT NOT NULL,
	STARTED BIGINT NOT NULL,
	COMMITTED INT NOT NULL,
	ENDED BIGINT,
	OUTCOME VARCHAR(20),
	REASON VARCHAR(255),
	PRIMARY KEY (JOB, SEQ)
);

-- Spring Modulith 2.1.1 created this table, and two indexes that are omitted here. It holds the event that
-- the row in MEMBERSHIP_TASK refers to.

CREATE TABLE IF NOT EXISTS event_publication
(
  id                     UUID NOT NULL,
  listener_id            TEXT NOT NULL,
  event_type             TEXT NOT NULL,
  serialized_event       TEXT NOT NULL,
  publication_date       TIMESTAMP WITH TIME ZONE NOT NULL,
  completion_date        TIMESTAMP WITH TIME ZONE,
  status                 TEXT,
  completion_attempts    INT,
  last_resubmission_date TIMESTAMP WITH TIME ZONE,
  PRIMARY KEY (id)
);

INSERT INTO MEMBERSHIP_SEED (MESH, URI, RENEWED) VALUES
	('shop', '127.0.0.1:41789', 1799549782286);

INSERT INTO MEMBERSHIP_SESSION (ID, URI, BOOT_ID, RENEWED, ENDED, OFFERS, WANTS, HEIR) VALUES
	(563713823528154677, '127.0.0.1:41789', 3952258125, 1799549793714, NULL, ' host/1 app1' || CHR(10)
		|| ' job/1 0c03e954-478c-34de-bbdc-8e229ee4cb43 b5eb6858-e803-387f-886c-2c7558bfc25f 0' || CHR(10)
		|| ' job/1 3ff68721-359f-3ec0-bf26-e7b52a938edf 490045d2-4d91-3c1a-a2a7-91150875b06f 0' || CHR(10)
		|| ' job/1 4c5a58a6-623a-3d94-9f43-5e6e1d73a2d6 65f47397-5753-344c-8e70-5f25fd0dd315 0' || CHR(10)
		|| ' job/1 59cef5fc-a887-3de3-9178-7294850ff8d9 1430e262-4158-3770-a4e4-f32bbd0f64f9 0' || CHR(10)
		|| ' job/1 5ba2a8ed-884d-3d23-8293-d15bf36765ca 399e9ac0-1c53-334b-b669-a0c01c6f0185 0' || CHR(10)
		|| ' job/1 aea78694-9026-3105-9fc1-2bb10a3486bf f6acf27b-fc98-3d8f-8000-79d232e1f5f0 0' || CHR(10)
		|| ' jobs/1 503c7d66-87cd-3445-a5a3-4db477375f86' || CHR(10)
		|| ' loopback/1 28dd12f0-63ea-3342-b07c-ff8ad87faaef' || CHR(10)
		|| ' runs/1' || CHR(10)
		|| 'audits' || CHR(10)
		|| 'backups' || CHR(10)
		|| 'heir of shop' || CHR(10)
		|| 'imports' || CHR(10)
		|| 'invoices' || CHR(10)
		|| 'mails' || CHR(10)
		|| 'payouts' || CHR(10)
		|| 'reports', ' offers/1 2f6ebf1e6aae08b0' || CHR(10)
		|| ' connection/1 10397 10391 payouts' || CHR(10)
		|| ' hanging/1 backups' || CHR(10)
		|| ' loop/1 249cbf02-23bb-3bb0-81a6-813778b1eeb9', 'heir of shop');

INSERT INTO MEMBERSHIP_WORK (NAME, EPOCH, SESSION_ID, SINCE, REASON) VALUES
	('audits', 2, 563713823528154677, 1799549758588, 'released'),
	('backups', 2, 563713823528154677, 1799549759674, 'released'),
	('exports', 1, 0, 1799549734063, 'new'),
	('heir of shop', 2, 563713823528154677, 1799549758592, 'released'),
	('imports', 3, 563713823528154677, 1799549758598, 'released'),
	('invoices', 2, 563713823528154677, 1799549758604, 'released'),
	('mails', 2, 563713823528154677, 1799549759072, 'released'),
	('payouts', 2, 563713823528154677, 1799549758610, 'released'),
	('reports', 2, 563713823528154677, 1799549758613, 'released');

INSERT INTO MEMBERSHIP_CRON (JOB, WORK_NAME, DONE) VALUES
	('audits jobs.audit e37c334e-ec96-3ed9-b695-2c219e962f57', 'audits', 1709164800000),
	('exports exports.export 7dcbbe9f-a4ee-3957-8e16-6f55b435f703', 'exports', 1709164800000),
	('imports imports.load 3e6562d9-fbe4-3914-94e8-c3bd9a026a29', 'imports', 0),
	('invoices jobs.invoice 2fae7bed-54fd-3762-881f-e4095c90b88e', 'invoices', 1709164800000),
	('payouts jobs.pay 0575fd36-7ef7-3f86-9bfd-e7f0a3147029', 'payouts', 0),
	('reports reports.write 4d462c33-6774-3476-b2c0-56ed3d3cd99e', 'reports', 1709164800000);

INSERT INTO MEMBERSHIP_TASK (KIND, ID, SESSION_ID) VALUES
	('publication of shop', '6217aa96-7e61-4acc-9faf-264b691e5b62', 563713823528154677);

INSERT INTO MEMBERSHIP_JOB (JOB, WORK_NAME, NAME, SCHEDULE, CALLER, CREATED, REQUESTED) VALUES
	('audits jobs.audit e37c334e-ec96-3ed9-b695-2c219e962f57', 'audits', 'jobs.audit', 'cron 0 0 0 29 2 THU Z', NULL, 1799549732843, 0),
	('backups 2dd9ccd2-78e6-3c66-8cf7-2863f9d2f51d', 'backups', 'backups', NULL, NULL, 1799549735412, 0),
	('binding/1 0808833c-a586-3c7b-9aaf-f628844e7cbf', ' binding/1', 'imports imports.load 3e6562d9-fbe4-3914-94e8-c3bd9a026a29', NULL, '503c7d66-87cd-3445-a5a3-4db477375f86 7c427d62-9bd7-34a9-a137-e4ca515b2330 d41d8cd9-8f00-3204-a980-0998ecf8427e only', 1799549757556, 0),
	('binding/1 424ff598-085f-3975-9d1e-8d07479a3fc6', ' binding/1', 'payouts jobs.pay 0575fd36-7ef7-3f86-9bfd-e7f0a3147029', NULL, '503c7d66-87cd-3445-a5a3-4db477375f86 4ba20be4-67c9-3aa4-a3cc-b67357f301ad d41d8cd9-8f00-3204-a980-0998ecf8427e only', 1799549757556, 0),
	('binding/1 4db9858e-3e65-3675-8d04-a02cb06223c7', ' binding/1', 'exports exports.export 7dcbbe9f-a4ee-3957-8e16-6f55b435f703', NULL, '503c7d66-87cd-3445-a5a3-4db477375f86 039490fd-af46-30d4-9cdc-9f182840329d d41d8cd9-8f00-3204-a980-0998ecf8427e only', 1799549732843, 0),
	('binding/1 59337aec-31cd-38e8-b3ed-581a316ab838', ' binding/1', 'mails ShopApplication.Newsletter.sendAll > Mails.send 6f5e4996-112c-3a5b-a58b-d668a24f0b2d', NULL, '503c7d66-87cd-3445-a5a3-4db477375f86 224bd894-0849-34fc-a1c8-53bcf650861e d41d8cd9-8f00-3204-a980-0998ecf8427e only', 1799549759707, 0),
	('binding/1 6703067a-b4c3-3c72-bd96-7609340a8c34', ' binding/1', 'invoices jobs.invoice 2fae7bed-54fd-3762-881f-e4095c90b88e', NULL, '503c7d66-87cd-3445-a5a3-4db477375f86 dbae38a2-a68f-31fa-b671-6a6b4b879392 d41d8cd9-8f00-3204-a980-0998ecf8427e only', 1799549757556, 0),
	('binding/1 7cf22a96-c64d-33bc-80d0-f29bcf10073a', ' binding/1', 'audits jobs.audit e37c334e-ec96-3ed9-b695-2c219e962f57', NULL, '503c7d66-87cd-3445-a5a3-4db477375f86 68dce6ae-ddda-3feb-a3b3-a11400358dfc d41d8cd9-8f00-3204-a980-0998ecf8427e only', 1799549757556, 0),
	('binding/1 daef47a8-1da5-38cd-9837-68c6aa7addbf', ' binding/1', 'reports reports.write 4d462c33-6774-3476-b2c0-56ed3d3cd99e', NULL, '503c7d66-87cd-3445-a5a3-4db477375f86 d5d3f465-9529-312d-8749-e617e842df26 d41d8cd9-8f00-3204-a980-0998ecf8427e only', 1799549757556, 0),
	('exports exports.export 7dcbbe9f-a4ee-3957-8e16-6f55b435f703', 'exports', 'exports.export', 'cron 0 0 0 29 2 THU Z', NULL, 1799549732843, 0),
	('imports imports.load 3e6562d9-fbe4-3914-94e8-c3bd9a026a29', 'imports', 'imports.load', 'cron 0 0 0 29 2 THU Z', NULL, 1799549732843, 0),
	('invoices jobs.invoice 2fae7bed-54fd-3762-881f-e4095c90b88e', 'invoices', 'jobs.invoice', 'cron 0 0 0 29 2 THU Z', NULL, 1799549732843, 0),
	('mails ShopApplication.Newsletter.sendAll > Mails.send 6f5e4996-112c-3a5b-a58b-d668a24f0b2d', 'mails', 'ShopApplication.Newsletter.sendAll > Mails.send', 'cron 0 0 0 29 2 THU', 'io.membership.exclusive.contract.ShopApplication$Newsletter.sendAll', 1799549738841, 0),
	('payouts jobs.pay 0575fd36-7ef7-3f86-9bfd-e7f0a3147029', 'payouts', 'jobs.pay', 'cron 0 0 0 1 1 * Z', NULL, 1799549732843, 0),
	('reports reports.write 4d462c33-6774-3476-b2c0-56ed3d3cd99e', 'reports', 'reports.write', 'cron 0 0 0 29 2 THU Z', NULL, 1799549732843, 1799549759021);

INSERT INTO MEMBERSHIP_RUN (JOB, SEQ, TRIGGER_TIME, CAUSE, MISSED, ATTEMPT, RETRIES_LEFT, REPETITION, RESUMED, HOLDER, EPOCH, STARTED, COMMITTED, ENDED, OUTCOME, REASON) VALUES
	('audits jobs.audit e37c334e-ec96-3ed9-b695-2c219e962f57', 1, 1709164800000, 'schedule', 0, 1, 1, 'IF_SAFE', 0, '127.0.0.1:56370@app1', 1, 1799549735272, 0, 1799549735273, 'failed', 'java.lang.IllegalStateException'),
	('backups 2dd9ccd2-78e6-3c66-8cf7-2863f9d2f51d', 1, 1799549735471, 'call', 0, 1, 0, 'NEVER', 0, '127.0.0.1:56370@app1', 1, 1799549735471, 1, 1799549735486, 'completed', NULL),
	('backups 2dd9ccd2-78e6-3c66-8cf7-2863f9d2f51d', 2, 1799549759781, 'call', 0, 1, 0, 'NEVER', 0, '127.0.0.1:41789@app1', 2, 1799549759781, 0, NULL, NULL, NULL),
	('exports exports.export 7dcbbe9f-a4ee-3957-8e16-6f55b435f703', 1, 1709164800000, 'schedule', 0, 1, 1, 'IF_SAFE', 0, '127.0.0.1:56370@app1', 1, 1799549738686, 1, 1799549738972, 'interrupted', 'stopped'),
	('imports imports.load 3e6562d9-fbe4-3914-94e8-c3bd9a026a29', 1, 1709164800000, 'schedule', 0, 1, 1, 'IF_SAFE', 0, '127.0.0.1:56370@app1', 1, 1799549735532, 0, 1799549736540, 'interrupted', 'time-limit'),
	('invoices jobs.invoice 2fae7bed-54fd-3762-881f-e4095c90b88e', 1, 1709164800000, 'schedule', 0, 1, 1, 'IF_SAFE', 0, '127.0.0.1:41789@app1', 2, 1799549759609, 1, NULL, NULL, NULL),
	('mails ShopApplication.Newsletter.sendAll > Mails.send 6f5e4996-112c-3a5b-a58b-d668a24f0b2d', 1, 1709164800000, 'schedule', 0, 1, 1, 'ALWAYS', 0, '127.0.0.1:56370@app1', 1, 1799549738912, 1, 1799549739232, 'interrupted', 'declined'),
	('mails ShopApplication.Newsletter.sendAll > Mails.send 6f5e4996-112c-3a5b-a58b-d668a24f0b2d', 2, 1709164800000, 'schedule', 0, 2, 0, 'ALWAYS', 1, '127.0.0.1:41789@app1', 2, 1799549759189, 1, 1799549791859, 'completed', NULL),
	('payouts jobs.pay 0575fd36-7ef7-3f86-9bfd-e7f0a3147029', 1, 1798761600000, 'schedule', 0, 1, 1, 'IF_SAFE', 0, '127.0.0.1:41789@app1', 2, 1799549759614, 0, NULL, NULL, NULL),
	('reports reports.write 4d462c33-6774-3476-b2c0-56ed3d3cd99e', 1, 1709164800000, 'schedule', 0, 1, 1, 'IF_SAFE', 0, '127.0.0.1:56370@app1', 1, 1799549734992, 1, 1799549735051, 'completed', NULL),
	('reports reports.write 4d462c33-6774-3476-b2c0-56ed3d3cd99e', 2, 1799549759176, 'request', 0, 1, 1, 'IF_SAFE', 0, '127.0.0.1:41789@app1', 2, 1799549759196, 1, 1799549759231, 'completed', NULL);

INSERT INTO EVENT_PUBLICATION (ID, LISTENER_ID, EVENT_TYPE, SERIALIZED_EVENT, PUBLICATION_DATE, COMPLETION_DATE, STATUS, COMPLETION_ATTEMPTS, LAST_RESUBMISSION_DATE) VALUES
	('6217aa96-7e61-4acc-9faf-264b691e5b62', 'io.membership.exclusive.contract.ShopApplication$Jobs.ship(io.membership.exclusive.contract.ShopApplication$OrderPlaced)', 'io.membership.exclusive.contract.ShopApplication$OrderPlaced', '{"id":42}', '2027-01-10T02:55:59.622639+00:00', NULL, 'PROCESSING', 1, '2027-01-10T02:55:59.622639+00:00');
