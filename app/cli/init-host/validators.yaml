# The configuration tests that `medic init` drafts as `validate`, for packaged programs that have no pack.
#
#   unit        A regular expression for the whole name of the unit. `$1` in `run` is its first group.
#   run         The test. It must fail on a broken file, and must not disturb the running program.
#   needsRoot   Set if the test opens keys, logs or other files that only root or the program can open.
- { unit: apache2, run: /usr/sbin/apache2ctl configtest, needsRoot: true }
- { unit: httpd, run: /usr/sbin/httpd -t, needsRoot: true }
# `caddy validate` would create the log files as root.
- { unit: caddy, run: /usr/bin/caddy adapt --config /etc/caddy/Caddyfile > /dev/null }
- { unit: dnsmasq, run: "/usr/sbin/dnsmasq --test -7 /etc/dnsmasq.d,.dpkg-dist,.dpkg-old,.dpkg-new" }
- { unit: dovecot, run: /usr/bin/doveconf -n > /dev/null, needsRoot: true }
- { unit: (exim4?), run: /usr/sbin/$1 -bV > /dev/null, needsRoot: true }
- { unit: lighttpd, run: /usr/sbin/lighttpd -tt -f /etc/lighttpd/lighttpd.conf, needsRoot: true }
- { unit: named|bind9, run: /usr/bin/named-checkconf -z, needsRoot: true }
- { unit: named|bind9, run: /usr/sbin/named-checkconf -z, needsRoot: true }
- { unit: opendkim, run: /usr/sbin/opendkim -n, needsRoot: true }
- { unit: 'php([\d.]*)-fpm', run: /usr/sbin/php-fpm$1 -t, needsRoot: true }
# `postfix check` would create missing queue folders.
- { unit: postfix(@-)?, run: /usr/sbin/postconf -n > /dev/null }
- { unit: proftpd, run: /usr/sbin/proftpd -t, needsRoot: true }
- { unit: smbd?|nmbd?, run: /usr/bin/testparm -s > /dev/null }
- { unit: slapd, run: /usr/sbin/slaptest -u, needsRoot: true }
- { unit: squid, run: /usr/sbin/squid -k parse, needsRoot: true }
- { unit: unbound, run: /usr/sbin/unbound-checkconf, needsRoot: true }
