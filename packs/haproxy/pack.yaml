description: HAProxy 2.0 or later, read through its stats socket
detects: "^haproxy$"
repairsNeedUse: true
params:
  configFile: /etc/haproxy/haproxy.cfg
  configFlags: -f {{pack.configFile}} # as in the unit
snippets:
  findSocket: grep -m 1 -oP "^\s*stats\s+socket\s+(unix@)?\K/\S+
  socket: $({{pack.findSocket}}" {{pack.configFile}})
  adminSocket: $({{pack.findSocket}}(?=[^#]*level admin)" {{pack.configFile}})
  show: |
    socket={{pack.socket}} || { echo "found no stats socket in {{pack.configFile}}"; exit 127; }
    echo "Admin: $(grep -c "^[^#]*stats socket[^#]*level admin" {{pack.configFile}})"
    date "+Now: %s"; stat -Lc "Edited: %Y" {{pack.configFile}}
    echo "show info; show servers state; show stat" | socat -t 3 - "UNIX:$socket"
  reader: /usr/local/sbin/medic-haproxy-stats
  # Sets $out, or exits.
  read: |
    out=$({ {{pack.show}}; } 2>&1) ||
      out=$(if grep -qsF {{pack.configFile}} {{pack.reader}}; then sudo -n {{pack.reader}}; else sudo -n bash -c '{{pack.show}}'; fi 2>&1) ||
      { code=$?; echo "$out" | tail -n 1; exit $code; }
  shows: show (info|stat|backend|pools|peers|resolvers|activity|table|servers (state|conn))( [A-Za-z0-9_.:-]+)*
  # It checks the statement itself, because the login user may run it as root.
  showOne: head -n 1 | grep -Eix "{{pack.shows}}" | socat -t 3 - "UNIX:{{pack.socket}}"
  showScript: /usr/local/sbin/medic-haproxy-show
  countProcesses: ps -o pid= -C haproxy | wc -l
access:
  read: ["{{pack.reader}}", "{{pack.showScript}}", "/usr/sbin/haproxy -c {{pack.configFlags}}"]
  # Whoever can open the socket can take servers out, so the login user gets only a script that reads it.
  script: |
    command -v socat > /dev/null || if command -v apt-get > /dev/null; then apt-get install -y socat; else dnf install -y socat; fi
    printf '%s\n' '#!/bin/sh' 'PATH=/usr/bin:/bin' '{{pack.show}}' > {{pack.reader}}
    printf '%s\n' '#!/bin/sh' 'PATH=/usr/bin:/bin' '{{pack.showOne}}' > {{pack.showScript}}
    chmod 755 {{pack.reader}} {{pack.showScript}}

# There is no `port`: a TCP frontend passes a bare probe on to its servers, and a TLS frontend logs it.
unit: haproxy
configFiles: ["{{pack.configFile}}"]
dataDirs: []
operations:
  validate: { run: "sudo -n /usr/sbin/haproxy -c {{pack.configFlags}}" }
  reload: { run: "sudo -n systemctl reload {{unit}}" }

console:
  language: commands
  enabled: repair-hosts
  description: >-
    It is HAProxy's admin socket, and a reload undoes its changes. It takes `set server BACKEND/SERVER` with state, weight,
    health, agent, addr or fqdn, enable, disable, set maxconn, set rate-limit, clear table and shutdown session(s).
  user: root
  command: socat -t 5 - "UNIX:{{pack.adminSocket}}"
  allow:
    - set server \S+ (state|weight|health|agent|addr|fqdn|check-port) \S+( port \d+)?
    - (enable|disable) (server|health|agent) \S+|enable frontend \S+
    - set (weight|maxconn|rate-limit) .+
    - clear (table .+|counters)
    - shutdown (session|sessions server) \S+
  # The others can take away a backend's last server, or turn clients away.
  routine:
    - set server \S+ (state ready|(health|agent) up|weight [1-9]\d*|weight 100%)
    - set weight \S+ ([1-9]\d*|100%)
    - enable \S+ \S+
    - set maxconn (global|(frontend|server) \S+) [1-9]\d{2,6}
    - set (maxconn server \S+|rate-limit \S+ global) 0
    - clear (table \S+ key \S+|counters)
    - shutdown session \S+
  stops: ['(disable|shutdown) frontend \S+', 'set maxconn (global|frontend \S+) 0+']
  # HAProxy has no status for a failure. It answers most successful commands with an empty line.
  success: changed (from|its)|^no need to change|^nothing changed|port updated
  read:
    allow: ["{{pack.shows}}"]
    command: if grep -qsF {{pack.configFile}} {{pack.showScript}}; then sudo -n {{pack.showScript}}; else sudo -n bash -c '{{pack.showOne}}'; fi

sources:
  # The socket answers even at `maxconn`. A server is `parked` if it was set to maint (1) or drain (8) at run time.
  proxies:
    readOnly: true
    format: prometheus
    timeout: 10s
    command: |
      {{pack.read}}
      echo "$out" | awk -F , 'function put(name, value, more) { printf "%s{proxy=\"%s\"%s} %.0f\n", name, $1, more, value }
        function note(text) { return ",servers=\"" substr(text, 3, 200) "\"" }
        /^(Admin|Now|Edited|Uptime_sec|Maxconn|CurrConns): / { sub(/:/, ""); print tolower($0) }
        /^[0-9]+ / { split($0, s, " "); if (s[7] ~ /^[189]$/) parked[s[2]] = parked[s[2]] ", " s[4] }
        NF < 45 || /^#/ { next }
        $2 == "FRONTEND" { put("used_percent", $7 ? 100 * $5 / $7 : 0); seen = 1; next }
        $2 != "BACKEND" { n++; if ($18 ~ /^(UP|no check)/ && $19 > 0) ready++
          if ($18 ~ /^DOWN|resolution/) { sub(/^\* /, "", $37); down = down ", " $2 " (" ($18 ~ /^DOWN/ ? $37 ($38 ? " " $38 : "") : "DNS") ")" }
          next }
        n { put("ready", ready); put("empty", !ready); put("failing", down != ""); put("queued", $3); put("refused", $14)
          put("errors", $44); put("responses", $41 + $42 + $43 + $44)
          put("down", down != "", note(down)); put("parked", !ready && parked[$1] != "", note(parked[$1])) }
        { n = ready = 0; down = "" }
        END { if (!seen) { print "the socket sent no statistics"; exit 1 } }'

queries:
  servers:
    description: Every frontend, backend and server, with its state, seconds in that state, last health check, sessions, queue and errors
    command: |
      {{pack.read}}
      echo "$out" | cut -s -d , -f 1-3,5,7,14,15,18,19,24,37,38,44,61,74
  process:
    description: HAProxy's version, uptime, limits, connection rates and idle time
    command: |
      {{pack.read}}
      echo "$out" | grep -E '^[A-Za-z_-]+: '
