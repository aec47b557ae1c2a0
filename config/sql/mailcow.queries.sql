-- The queries for "Schema": "mailcow", on the tables of mailcow. To change one, copy it into its setting.
-- @protocol is NULL when the proxy looks for a recipient. In the list of protocols, "none" keeps the list from being empty, which would allow all.
-- A mailbox with active = 2 gets mail, but cannot log in. Users of LDAP or Keycloak can log in only with their application passwords.
-- Older versions lack the columns authsource, permanent, internal and sender_allowed. The inner SELECT then finds those of "older".

-- UserQuery
SELECT m.username AS name, IF(IFNULL((SELECT authsource FROM mailbox WHERE username = m.username), 'mailcow') = 'mailcow', m.password, NULL) AS password,
       NULL AS label, m.active <> 1 OR d.active <> 1 AS disabled,
       CONCAT_WS(',', 'none',
                 IF(IFNULL(JSON_VALUE(m.attributes, '$.imap_access'), '1') = '1', 'imap', NULL),
                 IF(IFNULL(JSON_VALUE(m.attributes, '$.pop3_access'), '1') = '1', 'pop3', NULL),
                 IF(IFNULL(JSON_VALUE(m.attributes, '$.smtp_access'), '1') = '1', 'submission', NULL),
                 IF(IFNULL(JSON_VALUE(m.attributes, '$.sieve_access'), '1') = '1', 'sieve', NULL),
                 IF(IFNULL(JSON_VALUE(m.attributes, '$.sogo_access'), '1') = '1', 'http', NULL)) AS protocols
  FROM mailbox AS m JOIN domain AS d ON d.domain = m.domain, (SELECT 'mailcow' AS authsource) AS older
 WHERE m.username = @user AND m.kind NOT REGEXP 'location|thing|group' AND (m.active <> 0 OR @protocol IS NOT NULL)
UNION ALL
SELECT m.username, p.password, p.name, m.active <> 1 OR d.active <> 1,
       CONCAT_WS(',', 'none', IF(p.imap_access, 'imap', NULL), IF(p.pop3_access, 'pop3', NULL),
                 IF(p.smtp_access, 'submission', NULL), IF(p.sieve_access, 'sieve', NULL), IF(p.dav_access OR p.eas_access, 'http', NULL))
  FROM app_passwd AS p JOIN mailbox AS m ON m.username = p.mailbox JOIN domain AS d ON d.domain = m.domain
 WHERE p.mailbox = @user AND p.active = 1 AND m.kind NOT REGEXP 'location|thing|group' AND @protocol IS NOT NULL;

-- Targets at localhost discard mail or train the spam filter. The proxy refuses an alias that has no other target, and a resource.
-- An internal alias takes mail from the users of its domain and of that domain's alias domains.
-- An alias can be in an alias domain, which is not in the table domain.
-- AddressQuery
SELECT a.name, IF(a.name = '', 0, NULL) AS is_user,
       IF(EXISTS (SELECT 1 FROM alias WHERE address = a.address AND internal <> 0),
          CONCAT_WS(',', CONCAT('@', a.domain), (SELECT GROUP_CONCAT('@', alias_domain) FROM alias_domain WHERE target_domain = a.domain AND active = 1)),
          NULL) AS senders,
       EXISTS (SELECT 1 FROM alias WHERE address = a.address AND active = 1 AND sender_allowed <> 0) AS may_send_as
  FROM (SELECT address, alias.domain, IF(goto = address AND m.active = 0, '', REGEXP_REPLACE(goto, '[^,]*@localhost(,|$)', '')) AS name
          FROM alias LEFT JOIN mailbox AS m ON m.username = address WHERE address = @user AND alias.active <> 0) AS a,
       (SELECT 0 AS internal, 1 AS sender_allowed) AS older
 WHERE EXISTS (SELECT 1 FROM domain WHERE domain = @domain AND active = 1) OR EXISTS (SELECT 1 FROM alias_domain WHERE alias_domain = @domain AND active = 1)
UNION ALL
SELECT IF(m.kind REGEXP 'location|thing|group', '', m.username), IF(m.kind REGEXP 'location|thing|group', 0, NULL), NULL, 1
  FROM mailbox AS m JOIN domain AS d ON d.domain = m.domain
 WHERE m.username = @user AND m.active <> 0 AND d.active = 1 AND d.backupmx = 0
   AND NOT EXISTS (SELECT 1 FROM alias WHERE address = @user AND active <> 0)
UNION ALL
SELECT s.goto, NULL, NULL, 1 FROM (SELECT address, goto, validity FROM spamalias WHERE address = @user) AS s, (SELECT 0 AS permanent) AS older
 WHERE s.validity >= UNIX_TIMESTAMP() OR EXISTS (SELECT 1 FROM spamalias WHERE address = s.address AND permanent <> 0)
UNION ALL
SELECT m.username, NULL, NULL, 1 FROM alias_domain AS d JOIN mailbox AS m ON m.username = CONCAT(@local, '@', d.target_domain)
 WHERE d.alias_domain = @domain AND d.active = 1 AND m.active <> 0 AND NOT EXISTS (SELECT 1 FROM alias WHERE address = @user AND active <> 0);

-- DomainQuery
SELECT 1 FROM domain WHERE domain = @domain AND active = 1 AND backupmx = 0
UNION ALL
SELECT 1 FROM alias_domain WHERE alias_domain = @domain AND active = 1;

-- ListQuery
SELECT username AS name FROM mailbox WHERE username > @after AND kind NOT REGEXP 'location|thing|group' ORDER BY username LIMIT 1000;
