-- The queries for "Schema": "postfixadmin", on the tables of Postfixadmin. To change one, copy it into its setting.
-- @protocol is NULL when the proxy looks for a recipient. In the list of protocols, "none" keeps the list from being empty, which would allow all.
-- Older versions lack the columns smtp_active, totp_secret and password_expiry. The inner SELECT then finds those of "older".
-- As in Postfixadmin's queries for Dovecot, passwords expire unless the domain's password_expiry is 0, and a user with TOTP cannot use the main password.

-- UserQuery
SELECT m.username AS name, NOT m.active AS disabled, m.quota,
       IF((SELECT totp_secret FROM mailbox WHERE username = m.username) <> '', NULL, m.password) AS password,
       (SELECT password_expiry FROM domain WHERE domain = @domain) <> 0
         AND EXISTS (SELECT 1 FROM mailbox WHERE username = m.username AND password_expiry <= NOW()) AS expired,
       IF((SELECT smtp_active FROM mailbox WHERE username = m.username), NULL, 'imap,pop3,sieve,http') AS protocols
  FROM mailbox AS m, (SELECT 1 AS smtp_active, NULL AS totp_secret, 0 AS password_expiry) AS older
 WHERE m.username = @user AND (m.active OR @protocol IS NOT NULL);

-- The target user#domain@... is the address of the vacation service, which only Postfixadmin's own Postfix knows.
-- If an alias domain has a catch-all address, that address gets only the mail that the target domain does not take.
-- AddressQuery
SELECT CONVERT(REGEXP_REPLACE(REPLACE(goto, CONCAT(REPLACE(address, '@', '#'), '@'), '#@'), '(^|,) *#@[^,]*', '') USING utf8mb4) AS name
  FROM alias WHERE address = @user AND active
UNION ALL
SELECT CONVERT(username USING utf8mb4) FROM mailbox WHERE username = @user AND active AND NOT EXISTS (SELECT 1 FROM alias WHERE address = @user AND active)
UNION ALL
SELECT CONCAT(@local, d.target)
  FROM (SELECT CONVERT(CONCAT('@', target_domain) USING utf8mb4) AS target FROM alias_domain WHERE alias_domain = @domain AND active) AS d
 WHERE CASE WHEN NOT EXISTS (SELECT 1 FROM alias WHERE address = CONCAT('@', @domain) AND active) THEN @local = ''
            WHEN EXISTS (SELECT 1 FROM alias WHERE address = @user AND active) OR EXISTS (SELECT 1 FROM mailbox WHERE username = @user AND active) THEN 0
            ELSE EXISTS (SELECT 1 FROM alias WHERE active AND address = d.target COLLATE utf8mb4_general_ci)
              OR EXISTS (SELECT 1 FROM alias WHERE active AND address = CONCAT(@local, d.target) COLLATE utf8mb4_general_ci)
              OR EXISTS (SELECT 1 FROM mailbox WHERE active AND username = CONCAT(@local, d.target) COLLATE utf8mb4_general_ci) END;

-- DomainQuery
SELECT 1 FROM domain WHERE domain = @domain AND active AND NOT backupmx;

-- ListQuery
SELECT username AS name FROM mailbox WHERE username > @after ORDER BY username LIMIT 1000;
