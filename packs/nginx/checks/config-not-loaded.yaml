id: config-not-loaded
title: "{{node}} has not loaded the configuration that is on disk"
symptom: [server-errors, requests-fail, reload-pending]
# A reload does not help an upstream that is down. `upstream-moved` covers one whose address has changed.
when: >-
  config.changed != '' && config.error == '' && !errors.contains(', upstream: ')
show:
  - changed since the last reload: config.changed
advice: Make whatever changes the configuration also reload nginx.
repair:
  name: reload-from-disk
  title: reload nginx
  effect: nginx uses the configuration and certificates on disk, which pass `nginx -t`, and resolves its upstreams again
  risk: any change on disk that was not meant to be live yet takes effect
  steps:
    - run: "{{pack.reload}}"
      describe: reload nginx on {{target}}
      stops: false
      undo: { needless: no file is changed and open connections are served to their end }
