# Thirty common server packages of Debian 12. The seed that splits them was drawn once, before any of them was tried.
#
#   unit     The unit that runs the server.
#   config   Its configuration: a folder or a file.
#   claims   Packages with the same claim cannot share a host.
seed: "2e42a6e9"
packages:
  - { name: apache2, unit: apache2, config: /etc/apache2, claims: http }
  - { name: beanstalkd, unit: beanstalkd, config: /etc/default/beanstalkd }
  - { name: bind9, unit: named, config: /etc/bind, claims: dns }
  - { name: caddy, unit: caddy, config: /etc/caddy, claims: http }
  - { name: cups-daemon, unit: cups, config: /etc/cups }
  - { name: dnsmasq, unit: dnsmasq, config: /etc/dnsmasq.conf, claims: dns }
  - { name: dovecot-imapd, unit: dovecot, config: /etc/dovecot }
  - { name: exim4, unit: exim4, config: /etc/exim4, claims: smtp }
  - { name: haproxy, unit: haproxy, config: /etc/haproxy }
  - { name: lighttpd, unit: lighttpd, config: /etc/lighttpd, claims: http }
  - { name: mariadb-server, unit: mariadb, config: /etc/mysql }
  - { name: memcached, unit: memcached, config: /etc/memcached.conf }
  - { name: mosquitto, unit: mosquitto, config: /etc/mosquitto }
  - { name: nginx, unit: nginx, config: /etc/nginx, claims: http }
  - { name: opendkim, unit: opendkim, config: /etc/opendkim.conf }
  - { name: pgbouncer, unit: pgbouncer, config: /etc/pgbouncer }
  - { name: php-fpm, unit: php8.2-fpm, config: /etc/php }
  - { name: postfix, unit: postfix@-, config: /etc/postfix, claims: smtp }
  - { name: postgresql, unit: postgresql@15-main, config: /etc/postgresql }
  - { name: proftpd-core, unit: proftpd, config: /etc/proftpd, claims: ftp }
  - { name: redis-server, unit: redis-server, config: /etc/redis }
  - { name: samba, unit: smbd, config: /etc/samba }
  - { name: slapd, unit: slapd, config: /etc/ldap }
  - { name: squid, unit: squid, config: /etc/squid }
  - { name: supervisor, unit: supervisor, config: /etc/supervisor }
  - { name: tftpd-hpa, unit: tftpd-hpa, config: /etc/default/tftpd-hpa }
  - { name: tinyproxy, unit: tinyproxy, config: /etc/tinyproxy }
  - { name: unbound, unit: unbound, config: /etc/unbound, claims: dns }
  - { name: varnish, unit: varnish, config: /etc/varnish }
  - { name: vsftpd, unit: vsftpd, config: /etc/vsftpd.conf, claims: ftp }
