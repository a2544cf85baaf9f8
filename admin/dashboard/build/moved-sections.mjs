/**
 * Maps each address of a released manual that is gone to its successor. Addresses are written as for `manualUrl`.
 * test/manual.test.mjs fails if a released address is missing both here and in the manual.
 */
export const MOVED = {
  "decisions/0085-own-pbkdf2-for-mosquitto-hashes#85-relais-has-its-own-pbkdf2-for-the-hashes-of-mosquitto":
    "decisions/0085-own-pbkdf2-for-mosquitto-hashes",
  devices: "troubleshooting#the-list-of-clients",
  "devices#devices": "troubleshooting#the-list-of-clients",
  "devices#what-you-see": "troubleshooting#the-details-of-a-client",
  "devices#finding-the-busiest-publishers": "troubleshooting#finding-the-busiest-publishers",
  "devices#limits": "troubleshooting#limits-of-the-list",
  directories: "authentication#users-in-sql-redis-and-ldap",
  "directories#users-in-sql-redis-and-ldap": "authentication#users-in-sql-redis-and-ldap",
  "directories#sql": "authentication#sql",
  "directories#redis": "authentication#redis",
  "directories#password-hashes": "authentication#password-hashes",
  "directories#ldap": "authentication#ldap",
  "directories#secrets-and-tls": "authentication#secrets-and-tls-for-directories",
  "directories#when-the-server-fails": "authentication#when-a-directory-fails",
  "directories#limits": "authentication#limits-of-directories",
  "install#upgrade-and-remove": "install#upgrade-the-package",
  "mqtt-3.1": "protocol#mqtt-31-and-older-clients",
  "mqtt-3.1#mqtt-31-and-older-clients": "protocol#mqtt-31-and-older-clients",
  "mqtt-3.1#differences-between-31-and-311": "protocol#differences-between-31-and-311",
  "mqtt-3.1#clients-that-try-several-versions": "protocol#clients-that-try-several-versions",
  "mqtt-3.1#bridges": "protocol#mqtt-3-bridges",
  "mqtt-3.1#reason-codes-in-3x": "protocol#reason-codes-in-3x",
  "secrets#data-from-before-110": "backup-and-upgrade#remove-the-encryption-key-from-backups",
  tracing: "troubleshooting#timelines-and-traces",
  "tracing#tracing-clients-and-messages": "troubleshooting#timelines-and-traces",
  "tracing#the-timeline-of-a-client": "troubleshooting#the-timeline-of-a-client",
  "tracing#traces": "troubleshooting#traces",
  "tracing#what-happened-to-a-message": "troubleshooting#what-happened-to-a-message",
  "tracing#in-a-cluster": "troubleshooting#tracing-in-a-cluster",
};
