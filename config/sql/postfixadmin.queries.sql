-- The queries for "Schema": "postfixadmin", on the tables of Postfixadmin. To change one, copy it into its setting.
-- @protocol is NULL when the proxy looks for a recipient. In the list of protocols, "none" keeps the list from being empty, which would allow all.
-- Older versions have no column smtp_active. The inner SELECT then finds the one of "older".

-- UserQuery
SELECT m.username AS name, m.password, NOT m.active AS disabled, m.quota,
       IF((SELECT smtp_active FROM mailbox WHERE username = m.username), NULL, 'imap,pop3,sieve,http') AS protocols
  FROM mailbox AS m, (SELECT 1 AS smtp_active) AS older
 WHERE m.username = @user AND (m.active OR @protocol IS NOT NULL);

-- A target with # is the address of the vacation service, which only Postfixadmin's own Postfix knows.
-- AddressQuery
SELECT CONVERT(REGEXP_REPLACE(goto, '[^,]*#[^,]*', '') USING utf8mb4) AS name FROM alias WHERE address = @user AND active
UNION ALL
SELECT CONVERT(username USING utf8mb4) FROM mailbox WHERE username = @user AND active AND NOT EXISTS (SELECT 1 FROM alias WHERE address = @user AND active)
UNION ALL
SELECT CONVERT(CONCAT('@', target_domain) USING utf8mb4) FROM alias_domain WHERE alias_domain = @domain AND active AND @local = '';

-- DomainQuery
SELECT 1 FROM domain WHERE domain = @domain AND active AND NOT backupmx;
