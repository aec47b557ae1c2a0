-- The queries for "Schema": "ispconfig", on the tables of ISPConfig 3. To change one, copy it into its setting.
-- @protocol is NULL when the proxy looks for a recipient. In the list of protocols, "none" keeps the list from being empty, which would allow all.
-- The queries find the users of all servers in the database.

-- UserQuery
SELECT u.email AS name, u.password, u.quota,
       EXISTS (SELECT 1 FROM mail_domain WHERE domain = SUBSTRING_INDEX(u.email, '@', -1) AND active = 'n') AS disabled,
       CONCAT_WS(',', 'none', IF(u.disableimap = 'n', 'imap,http', NULL), IF(u.disablepop3 = 'n', 'pop3', NULL),
                 IF(u.disablesmtp = 'n', 'submission', NULL), IF(u.disablesieve = 'n', 'sieve', NULL)) AS protocols
  FROM mail_user AS u
 WHERE (u.email = @user OR u.login = @user) AND (u.postfix = 'y' AND u.disabledeliver = 'n' OR @protocol IS NOT NULL);

-- A forward for a mailbox's address replaces the mailbox. With forward_in_lda, the store sends the copies itself.
-- If an alias domain has a catch-all address, only that address gets the mail.
-- A recipient on the blacklist takes mail only from users who have logged in, and none by a catch-all.
-- AddressQuery
SELECT name, IF(name = '', 0, NULL) AS is_user, may_send_as,
       IF((SELECT access REGEXP '^(REJECT|DISCARD|5)' FROM mail_access WHERE source IN (@user, @domain) AND type = 'recipient' AND active = 'y'
            ORDER BY source = @domain LIMIT 1), '*', NULL) AS senders
  FROM (SELECT destination AS name, type = 'aliasdomain' OR allow_send_as = 'y' AS may_send_as FROM mail_forwarding WHERE source = @user AND active = 'y'
           AND (type <> 'aliasdomain' OR NOT EXISTS (SELECT 1 FROM mail_forwarding WHERE source = @user AND type = 'catchall' AND active = 'y'))
        UNION ALL
        SELECT CASE WHEN t.is_own AND u.postfix = 'y' AND u.disabledeliver = 'n' THEN u.email
                    WHEN NOT t.is_own AND (u.forward_in_lda = 'n' OR u.disabledeliver = 'y') AND u.disablesmtp = 'n' THEN IFNULL(u.cc, '')
                    ELSE '' END, t.is_own
          FROM mail_user AS u, (SELECT 1 AS is_own UNION ALL SELECT 0) AS t
         WHERE u.email = @user AND EXISTS (SELECT 1 FROM mail_domain WHERE domain = @domain AND active = 'y')
           AND NOT EXISTS (SELECT 1 FROM mail_forwarding WHERE source = @user AND active = 'y')
        UNION ALL
        SELECT '', 0 FROM mail_access WHERE source = @user AND type = 'recipient' AND active = 'y' AND access REGEXP '^(REJECT|DISCARD|5)') AS targets;

-- DomainQuery
SELECT 1 FROM mail_domain WHERE domain = @domain AND active = 'y';

-- ListQuery
SELECT email AS name FROM mail_user WHERE email > @after ORDER BY email LIMIT 1000;
