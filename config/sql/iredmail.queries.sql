-- The queries for "Schema": "iredmail", on the tables of iRedMail. To change one, copy it into its setting.
-- @protocol is NULL when the proxy looks for a recipient. In the list of protocols, "none" keeps the list from being empty, which would allow all.

-- UserQuery
SELECT m.username AS name, m.password, NOT (m.active AND d.active) AS disabled, m.quota, NULLIF(m.allow_nets, '') AS allow_nets,
       CONCAT_WS(',', 'none', IF(m.enableimapsecured, 'imap,http', NULL), IF(m.enablepop3secured, 'pop3', NULL),
                 IF(m.enablesmtpsecured, 'submission', NULL), IF(m.enablesievesecured AND m.enablemanagesievesecured, 'sieve', NULL)) AS protocols
  FROM mailbox AS m JOIN domain AS d ON d.domain = m.domain
 WHERE m.username = @user AND NOT d.backupmx AND (m.active AND m.enabledeliver AND d.active OR @protocol IS NOT NULL);

-- A catch-all address is stored as the domain alone. A mailbox has a row that leads to itself.
-- AddressQuery
SELECT f.forwarding AS name FROM forwardings AS f JOIN domain AS d ON d.domain = f.domain
 WHERE f.address = IF(@local = '', @domain, @user) AND f.active AND d.active AND NOT d.backupmx
   AND (f.forwarding <> f.address OR EXISTS (SELECT 1 FROM mailbox WHERE username = f.address AND active AND enabledeliver))
UNION ALL
SELECT CONCAT('@', target_domain) FROM alias_domain WHERE alias_domain = @domain AND active AND @local = '';

-- DomainQuery
SELECT 1 FROM domain WHERE active AND NOT backupmx
   AND (domain = @domain OR domain IN (SELECT target_domain FROM alias_domain WHERE alias_domain = @domain AND active));
