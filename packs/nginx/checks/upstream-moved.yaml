id: upstream-moved
title: "{{node}} still uses an upstream address that its configuration no longer leads to"
symptom: [server-errors, requests-fail, errors-logged]
sources:
  # The addresses that nginx would use after a reload. Unknown if a name does not resolve, or comes from a variable.
  upstreams:
    readOnly: true
    timeout: 20s
    command: |
      {{pack.needGnuGrep}}
      text=$(grep -RhvE '^\s*#' {{pack.configDir}} --exclude-dir=sites-available 2>/dev/null)
      groups=$(echo "$text" | grep -oP '\bupstream\s+\K[^\s{]+')
      for target in $(echo "$text" | grep -oP '\b((proxy|fastcgi|uwsgi|grpc)_pass|server)\s+(\w+://)?\K(?!unix:)[\w.$:-]+(?=[\s;/])' | sort -u | head -n 50); do
        if echo "$groups" | grep -qxF "$target"; then continue; fi
        addresses=$(getent ahostsv4 "${target%:*}") || { echo "cannot resolve $target"; exit 1; }
        echo "$addresses" | awk -v target="$target" '/STREAM/ { print $1 ":" (split(target, part, ":") > 1 ? part[2] : "80\n" $1 ":443") }'
      done
when: >-
  errors.matches(r'(?m)while connecting to upstream, upstream: [\d.]+:\d+$') && upstreams != '' && config.error == '' &&
  !(errors.extract(r'(?m)while connecting to upstream, upstream: ([\d.]+:\d+)$') in upstreams.split('\n'))
show:
  - in use: >-
      errors.extract(r'(?m)while connecting to upstream, upstream: ([\d.]+:\d+)$')
  - configured: upstreams.split('\n')
advice: nginx resolves names only when it starts or reloads. For an address that changes, set `resolver` and put the name in a variable.
repair: reload-from-disk
