-- The queries for "Schema": "iredmail", on the tables of iRedMail. To change one, copy it into its setting.
-- @protocol is NULL when the proxy looks for a recipient. In the list of protocols, "none" keeps the list from being empty, which would allow all.
-- Older versions lack the columns that end in tls. The inner SELECT then finds those of "older".

-- UserQuery
SELECT m.username AS name, m.password, NOT (m.active AND d.active) AS disabled, m.quota, NULLIF(m.allow_nets, '') AS allow_nets,
       (SELECT CONCAT_WS(',', 'none', IF(enableimapsecured AND enableimaptls, 'imap,http', NULL), IF(enablepop3secured AND enablepop3tls, 'pop3', NULL),
                         IF(enablesmtpsecured, 'submission', NULL), IF(enablesievesecured AND enablemanagesievesecured AND enablesievetls, 'sieve', NULL))
          FROM mailbox WHERE username = @user) AS protocols
  FROM (SELECT username, password, domain, active, quota, allow_nets, enabledeliver FROM mailbox WHERE username = @user) AS m
       JOIN domain AS d ON d.domain = m.domain, (SELECT 1 AS enableimaptls, 1 AS enablepop3tls, 1 AS enablesievetls) AS older
 WHERE NOT d.backupmx AND (m.active AND m.enabledeliver AND d.active OR @protocol IS NOT NULL);

-- A catch-all address is stored as the domain alone. A mailbox usually has a row that leads to itself, and so has a list of mlmmj.
-- As with iRedAPD, an alias's accesspolicy says who may write to it, and users send only from their personal aliases.
-- AddressQuery
SELECT IF(is_closed, '', forwarding) AS name, IF(is_closed, 0, NULL) AS is_user, may_send_as,
       CASE policy WHEN 'domain' THEN domains WHEN 'subdomain' THEN CONCAT_WS(',', domains, subdomains)
                   WHEN 'membersonly' THEN forwarding WHEN 'membersandmoderatorsonly' THEN CONCAT_WS(',', forwarding, moderators)
                   ELSE IF(policy IN ('', 'public'), NULL, IFNULL(moderators, '')) END AS senders
  FROM (SELECT f.forwarding, f.is_alias OR f.forwarding = f.address AS may_send_as,
               f.forwarding = f.address
                 AND NOT EXISTS (SELECT 1 FROM mailbox WHERE username = f.address AND active AND enabledeliver) AS is_closed,
               IFNULL((SELECT LOWER(accesspolicy) FROM alias WHERE address = @user), '') AS policy,
               CONCAT_WS(',', CONCAT('@', f.domain),
                         (SELECT GROUP_CONCAT('@', alias_domain) FROM alias_domain WHERE target_domain = f.domain)) AS domains,
               (SELECT GROUP_CONCAT('@', domain) FROM domain WHERE domain LIKE CONCAT('%.', @domain)
                   AND EXISTS (SELECT 1 FROM alias WHERE address = @user AND LOWER(accesspolicy) = 'subdomain')) AS subdomains,
               (SELECT GROUP_CONCAT(REPLACE(moderator, '*@', '@')) FROM moderators WHERE address = @user) AS moderators
          FROM forwardings AS f JOIN domain AS d ON d.domain = f.domain
         WHERE f.address = IF(@local = '', @domain, @user) AND f.active AND d.active AND NOT d.backupmx) AS targets
UNION ALL
SELECT m.username, NULL, 1, NULL FROM mailbox AS m JOIN domain AS d ON d.domain = m.domain
 WHERE m.username = @user AND m.active AND m.enabledeliver AND d.active AND NOT d.backupmx
   AND NOT EXISTS (SELECT 1 FROM forwardings AS f JOIN domain AS o ON o.domain = f.domain WHERE f.address = @user AND f.active AND o.active)
UNION ALL
SELECT CONCAT('@', a.target_domain), NULL, 1, NULL FROM alias_domain AS a JOIN domain AS d ON d.domain = a.target_domain
 WHERE a.alias_domain = @domain AND a.active AND d.active AND NOT d.backupmx AND @local = '';

-- DomainQuery
SELECT 1 FROM domain WHERE active AND NOT backupmx
   AND (domain = @domain OR domain IN (SELECT target_domain FROM alias_domain WHERE alias_domain = @domain AND active));

-- ListQuery
SELECT username AS name FROM mailbox WHERE username > @after ORDER BY username LIMIT 1000;
