apiVersion: v2
name: mailproxy
description: Stateless proxies for IMAP, POP3, submission, MX, LMTP, ManageSieve and HTTP, in front of mail stores
type: application
version: 1.0.0
kubeVersion: ">=1.27.0-0"
