-- MailProxy's default schema for MySQL 8 and MariaDB. Apply as often as you like:
--   mysql mail < mysql.sql
-- The binary collation keeps names apart that differ only in an accent. Write all names in lower case.

-- The domains that are ours.
CREATE TABLE IF NOT EXISTS domains (
  name VARCHAR(255) NOT NULL PRIMARY KEY CHECK (name = lower(name))
) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

CREATE TABLE IF NOT EXISTS users (
  name VARCHAR(320) NOT NULL PRIMARY KEY CHECK (name = lower(name) AND name LIKE '_%@_%'),
  password TEXT,                            -- with its scheme; NULL: logs in by rows of passwords only
  home VARCHAR(255),                        -- the store; NULL: routing decides
  disabled BOOLEAN NOT NULL DEFAULT FALSE,
  expired BOOLEAN NOT NULL DEFAULT FALSE,
  may_act_as TEXT,                          -- 'bob@example.org, carol@example.org': whose mailboxes this user may open
  quota VARCHAR(64)
) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

-- Application passwords: further passwords of a user.
CREATE TABLE IF NOT EXISTS passwords (
  user_name VARCHAR(320) NOT NULL,
  label VARCHAR(64) NOT NULL,
  password TEXT NOT NULL,
  protocols VARCHAR(255),                   -- 'imap,submission'; NULL: all
  expired BOOLEAN NOT NULL DEFAULT FALSE,
  PRIMARY KEY (user_name, label),
  FOREIGN KEY (user_name) REFERENCES users (name) ON UPDATE CASCADE ON DELETE CASCADE
) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

-- One row for each user or further alias that an address stands for.
CREATE TABLE IF NOT EXISTS aliases (
  address VARCHAR(320) NOT NULL CHECK (address = lower(address)),
  target VARCHAR(320) NOT NULL CHECK (target = lower(target)),
  PRIMARY KEY (address, target),
  INDEX (target)
) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
