# Languages, application frameworks and process supervisors.
# A framework's command runs the application's code, so even one that only reports needs an approver.

- program: java javac
  read: -version | --version
  notRead: -jar /srv/app.jar

- program: node npm python python3 ruby perl gcc containerd runc kubelet curl
  read: --version
  notRead: /srv/app/run

- program: jps
  read: "[-l | -q]..."
  notRead: -J-javaagent:/tmp/a.jar

- program: php<version>
  read: -{v,m} | --{version,modules,ini}
  notRead: /srv/app/run.php

# Laravel, Symfony, Nextcloud and Magento. `occ files:scan` drops the shares of files on a disk that is not mounted.
# Clearing an application's cache can empty a store that also holds its sessions or jobs.
- program: php<version>
  routine: |
    {<path>/,}artisan {config,route,view,event}:{clear,cache} [-n | --no-interaction]
    {<path>/,}artisan {optimize,clear-compiled,storage:link,up} [-n | --no-interaction]
    {<path>/,}artisan (queue:restart | horizon:{terminate,continue} | octane:reload)
    {<path>/,}artisan {about,--version,migrate:status,queue:failed,horizon:status,schedule:list,route:list}
    {<path>/,}bin/console {about,cache:warmup,messenger:stop-workers} [--env <id> | --no-{debug,warmup}]...
    {<path>/,}occ (status | check | app:list | maintenance:mode --off | db:add-missing-indices)
    {<path>/,}bin/magento {cache:{clean,status},indexer:{reindex,status},maintenance:{disable,status}} [<id>...]

- program: php<version> artisan console occ
  destructive: |
    migrate:{fresh,refresh,reset,rollback} | db:{wipe,seed} | queue:{flush,clear,forget} | horizon:clear | model:prune
    doctrine:{database:drop,schema:drop,fixtures:load} | trashbin:cleanup | versions:cleanup | setup:uninstall
  changesCredentials: key:generate | passport:keys | user:{add,delete,resetpassword} | admin:user:create

- program: wp
  options: --path=<path> | --{allow-root,skip-plugins,skip-themes,quiet} | --format=<id>
  routine: |
    rewrite flush | transient delete --expired | maintenance-mode {status,deactivate}
    core version | {plugin,theme} {list,status} | cron event list | db {check,size}
  destructive: db {reset,drop,clean,import} | site {empty,delete} | {post,comment,option} delete | search-replace
  changesCredentials: user {create,delete,update,reset-password,set-role} | config shuffle-salts
  unless: --dry-run

- program: drush
  options: --root=<path> | -y
  routine: cr | cache{:,-}rebuild | status
  destructive: sql{:,-}{drop,sync,create} | site{:,-}install
  changesCredentials: user:{password,create,cancel} | upwd

- program: python<version>
  routine: "{<path>/,}manage.py (check [--deploy] | showmigrations | clearsessions | collectstatic --no{-,}input)"

- program: python<version> manage.py django-admin
  destructive: flush | reset_db | loaddata | migrate zero
  changesCredentials: changepassword | createsuperuser

- program: rake rails bundle gitlab-rake
  routine: "[exec {rake,rails}] {tmp:cache:clear,assets:precompile,db:migrate:status}"
  destructive: "*db:{drop,reset,purge,truncate_all,schema:load,rollback,migrate:down}* | *:restore"

- program: git
  destructive: reset --hard | clean (-{<id>,}f* | --force) | push (-f | --force*)

- program: grafana grafana-cli
  changesCredentials: reset-admin-password

# A unit can run anything when it starts or stops, so only a unit of the service itself is routine.
- program: systemctl
  read: --version
  notRead: mask nginx
  routine: |
    daemon-reload | reset-failed [<name>...]
    {start,reload,restart,try-restart,reload-or-restart} <unit>

- program: service rc-service
  privilegedRead: <name> status | --status-all
  notRead: nginx stop
  routine: <unit> {start,reload,restart}

- program: sv
  privilegedRead: status [<name> | <path>]...
  notRead: down nginx

- program: supervisorctl
  privilegedRead: ({status,avail,pid,version} | tail [-<number>]) [<glob>...]
  notRead: shutdown
  routine: reread

- program: initctl monit
  privilegedRead: "{status,summary,list} [<name>...]"
  notRead: stop nginx

- program: monit
  routine: -t | reload

# Any command starts pm2's daemon if it is not running.
- program: pm2
  routine: list | ls | status | reloadLogs

- program: gitlab-ctl
  privilegedRead: "{status,service-list} [<name>...]"
  notRead: stop
  destructive: cleanse | uninstall

- program: passenger-status
  privilegedRead: <nothing>
  notRead: "> /etc/motd"

- program: promtool
  read: |
    query {instant,labels} {http,https}://<local>{/,} <text>
    check {config,rules} <file>...
  notRead: push metrics http://localhost:9090

- program: amtool
  options: --alertmanager.url={http,https}://<local>{/,}
  read: "{alert,silence} [query [<word>{<text>,}...]] | check-config <file>"
  notRead: silence expire 7
