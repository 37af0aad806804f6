# Web servers, proxies, caches and certificates. README.md explains the notation.

- program: apachectl apache2ctl httpd
  needsRoot: true
  privilegedRead: |
    configtest | -{t,S,M,v,V,l}
    -t -D DUMP_{VHOSTS,MODULES,INCLUDES,RUN_CFG}
  notRead: -k stop
  routine: "[-k] graceful"

- program: a2query
  read: -{m,s,c} [<name>] | -{M,v}
  notRead: -m ssl > /etc/motd

# `-t` is not a read, because it creates the log files and folders that the configuration names.
- program: nginx openresty angie
  read: -<flags:vV>
  notRead: -s stop
  routine: |
    -s {reload,reopen}
    -{t,tq,qt} [-q] [-c /etc/nginx/nginx.conf]

- program: caddy
  read: version | list-modules | build-info
  notRead: stop
  routine: "{reload,validate} [--config /etc/caddy/Caddyfile | --adapter caddyfile | --force]..."

- program: lighttpd
  read: -{v,V} | -{t,tt} -f /etc/lighttpd/lighttpd.conf
  notRead: -f /etc/lighttpd/lighttpd.conf

- program: haproxy
  needsRoot: true
  privilegedRead: |
    -v | -vv
    -c [-V | -q] -f /etc/haproxy/haproxy.cfg [-f /etc/haproxy/conf.d]
    -f /etc/haproxy/haproxy.cfg -c
  notRead: -f /etc/haproxy/haproxy.cfg -sf 7

- program: squid
  needsRoot: true
  privilegedRead: -v | -k {parse,check}
  notRead: -k shutdown
  routine: -k reconfigure

# Other pages, such as `mgr:shutdown`, act or print passwords.
- program: squidclient
  read: "[-p <number>] mgr:{info,5min,60min,counters,storedir,utilization}"
  notRead: mgr:shutdown

- program: varnishadm
  needsRoot: true
  privilegedRead: status | ping | {backend,vcl,ban,storage}.list [-p] | param.show [<id>]
  notRead: vcl.discard boot

- program: varnishstat
  privilegedRead: -1 [-{f,I} <glob>]...
  notRead: -1 > /etc/motd

- program: varnishreload
  routine: <nothing>

- program: php-fpm<version>
  needsRoot: true
  privilegedRead: -{t,v,m} | --test
  notRead: -y /tmp/pool.conf

- program: certbot letsencrypt
  needsRoot: true
  options: -{n,q,v} | --{non-interactive,quiet} | --cert-name <name>
  privilegedRead: certificates [-d <name>] | --version
  notRead: renew --pre-hook id
  routine: renew [<options> --{dry-run,force-renewal,no-random-sleep-on-renew,nginx,apache}]...
  changesCredentials: revoke | delete | unregister

- program: acme.sh
  read: --list | --version
  notRead: --upgrade
  routine: --cron | --renew-all | --renew -d <name> [--force | --ecc]...
  changesCredentials: --{revoke,remove,deactivate*}

- program: dehydrated
  routine: (-c | --cron) [-x | --force]
  changesCredentials: -r | --revoke

- program: getcert ipa-getcert
  privilegedRead: status -i <name> | list-cas
  notRead: stop-tracking -i web
  routine: resubmit -i <name>

- program: update-ca-certificates
  routine: <nothing>

- program: update-ca-trust
  routine: "[extract]"

- program: keytool
  changesCredentials: -{delete,storepasswd,keypasswd,genkey*}

- program: easyrsa
  changesCredentials: init-pki | build-ca | revoke
