description: nginx as a web server or reverse proxy, as Debian installs it
detects: "^nginx$"
params:
  scheme: http
  # Choose a path that reaches your upstream.
  path: /
  # For `scheme: https`: a private authority, or the name in nginx's certificate.
  tlsConfig: null
  configDir: /etc/nginx
  logFile: /var/log/nginx/error.log
snippets:
  reload: sudo -n systemctl reload {{unit}}
  needGnuGrep: echo a | grep -qP a 2>/dev/null || { echo 'this needs GNU grep'; exit 1; }
  shortenErrors: |
    sed -E 's/^[^[]*(\[[a-z]+\]) [0-9#]+: (\*[0-9]+ )?/\1 /; s/, client: .*, upstream: "[a-z]+:\/\/(unix:[^:"]*|[^\/"]*).*/, upstream: \1/; s/, client: .*//' |
      cut -c 1-300 | tac
access:
  read: [/usr/sbin/nginx -t]
unit: nginx
port: 80
logFiles: ["{{pack.logFile}}"]
configFiles: ["{{pack.configDir}}/nginx.conf"]
minUp: 1
operations:
  validate: { run: sudo -n /usr/sbin/nginx -t }
  reload: { run: "{{pack.reload}}" }
sources:
  page:
    http: "{{pack.scheme}}://{{address}}{{pack.path}}"
    tlsConfig: "{{pack.tlsConfig}}"
  # The last 30 seconds of the error log, newest first, as `[level] message, upstream: ADDRESS`.
  # The rest of a line is left out, because clients choose it.
  errors:
    readOnly: true
    command: |
      log=$(tail -n 500 {{pack.logFile}}) || exit
      [ -z "$log" ] || log=$(echo "$log" |
        awk -v since="$(date -d '-30 sec' '+%Y/%m/%d %H:%M:%S')" '/^[0-9]+\/[0-9]/ && ($1 " " $2) >= since')
      [ -z "$log" ] || echo "$log" |
        {{pack.shortenErrors}}
  # `changed` is a file that is newer than the oldest worker, and `error` is what `nginx -t` objects to.
  # That test opens logs and creates temporary folders, so it runs only if nginx is down or its files have changed.
  config:
    readOnly: true
    format: info
    every: 1m
    timeout: 20s
    command: |
      master=$(systemctl show -p MainPID {{unit}}) || exit 1
      master=${master#*=}
      if [ "$master" = 0 ]; then echo running:no; else
        echo running:yes
        age=$(ps -o etimes=,args= --ppid "$master" | awk '/worker process *$/ && (!n++ || $1 > age) { age = $1 } END { print age; exit !n }') || exit 1
        now=$(date +%s.%N)
        new=$(find -L {{pack.configDir}} -printf '%C@ %p\n' 2>/dev/null | awk -v now="$now" -v age="$age" '$1 > now - age + 1 { print $2 }')
      fi
      if [ "$master" != 0 ] && [ -z "$new" ]; then echo changed:; echo error:; exit 0; fi
      echo "changed:$(echo "$new" | grep -E '\.conf$|\.d$|-enabled(/[^./][^/]*)?$' | tail -n 1)"
      result=$(sudo -n /usr/sbin/nginx -t 2>&1)
      case "$result" in sudo:* | sudo-rs:*) result=$(sudo -n bash -c '/usr/sbin/nginx -t' 2>&1) ;; esac
      case "$result" in
        *'test is successful'*) echo error: ;;
        *'test failed'*) echo "error:$(echo "$result" | grep -m 1 -oE '\[(emerg|alert|crit)\].*|test failed' | sed -E 's/ [0-9]+#[0-9]+://')" ;;
        *) echo "$result"; exit 1 ;;
      esac
  # The file that holds a valid certificate for the same subject as the one that nginx serves, if no file holds the served one.
  renewed:
    readOnly: true
    every: 1m
    timeout: 20s
    command: |
      if grep -Rqs '^[^#]*ssl_certificate' {{pack.configDir}}; then {{pack.needGnuGrep}}; fi
      files=$(grep -RhoP '^[^#]*\bssl_certificate\s+"?\K/[^;"]+' {{pack.configDir}} --exclude='snakeoil.conf' 2>/dev/null | sort -u | head -n 50)
      if [ -z "$files" ]; then exit 0; fi
      for port in {{port}} 443; do
        if [ "$port" != 443 ] && [ {{pack.scheme}} = http ]; then continue; fi
        served=$(timeout 5 openssl s_client -connect "{{hostname}}:$port" </dev/null 2>/dev/null |
          openssl x509 -noout -subject -fingerprint 2>/dev/null) && break
      done
      if [ -z "$served" ]; then echo 'nginx served no certificate'; exit 1; fi
      for file in $files; do
        pem=$(cat "$file" 2>/dev/null || sudo -n cat "$file" 2>/dev/null) || { unread=$file; continue; }
        stored=$(echo "$pem" | openssl x509 -noout -subject -fingerprint 2>/dev/null)
        if [ "$stored" = "$served" ]; then exit 0; fi
        if [ "${stored%Fingerprint=*}" = "${served%Fingerprint=*}" ] && echo "$pem" | openssl x509 -noout -checkend 0 >/dev/null; then found=$file; fi
      done
      if [ -n "$unread" ]; then echo "cannot read $unread"; exit 1; fi
      echo "$found"
