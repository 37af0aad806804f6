# Mail servers and filters. No read prints the text of a message.

# `check` creates missing folders.
- program: postfix
  needsRoot: true
  privilegedRead: status
  notRead: stop
  routine: reload | flush | check

- program: postqueue
  privilegedRead: -p | -j
  notRead: -f
  routine: -f | -i <id> | -s <name>

- program: mailq
  privilegedRead: <nothing>
  notRead: -q

- program: qshape
  needsRoot: true
  privilegedRead: "[-s] [{incoming,active,deferred,hold,maildrop}...]"
  notRead: -c /tmp

- program: pflogsumm
  read: "[-d {today,yesterday} | -q | --problems{-,_}first]... [<file>...]"
  notRead: /var/log/mail.log > /etc/motd

- program: postsuper
  destructive: -{<flags:psv>,}{d,e,f}*

- program: postconf
  read: "[-<flags:ndhfxpMFPma>]... [<resource>...]"
  notRead: relayhost=elsewhere

- program: postmap postalias
  read: -q <resource> {hash:,btree:,lmdb:,regexp:,pcre:,}/etc/{postfix/,}{aliases,virtual,vmailbox,transport,access,canonical,generic}
  notRead: -d ana /etc/postfix/virtual

- program: newaliases update-exim4.conf
  routine: <nothing>

- program: exim exim4
  needsRoot: true
  privilegedRead: -{bp,bpc,bpr,bpu,bV} | -Mvl <id>
  notRead: -Mrm 1a-2b
  routine: "[-v] -{q,qf} [-v]"
  destructive: -{Mrm,Mg,Mmd,Mmad}

- program: exiqgrep
  needsRoot: true
  privilegedRead: "[-<flags:cizxlb> | -{f,r} <name> | -{o,y} <number>]..."
  notRead: -C /tmp/exim.conf

- program: exiqsumm
  read: "[-{a,c}]..."
  notRead: "> /etc/motd"

# It signals each Exim process, which then writes to a file.
- program: exiwhat
  routine: <nothing>

- program: sendmail
  privilegedRead: -bp
  notRead: ana@example.test
  routine: -q [-v]

- program: smtpctl
  needsRoot: true
  privilegedRead: show {queue,stats,status,hosts,routes}
  notRead: pause mta
  routine: schedule <id> | resume {mda,mta,smtp} | update table <id>
  destructive: remove

- program: doveadm
  needsRoot: true
  options: -f {flow,pager,tab,table,json}
  privilegedRead: |
    who [-1] [<glob>] | penalty | log {errors,find} | stats dump
    quota get (-A | -u <glob>)
    mailbox list (-A | -u <glob>) [-s] [<glob>]
    mailbox status [-t] (-A | -u <glob>) [-t] <text> (<glob> | <resource>)...
    {service,process,replicator,director} status [<glob>]
  notRead: quota recalc -A
  routine: |
    reload | log reopen | kick <name> | auth cache flush [<name>...] | replicator replicate <glob>
    (quota recalc | fts optimize) (-A | -u <glob>)
    index (-A | -u <glob>) (<glob> | <resource>)
  destructive: expunge | purge | deduplicate | {mailbox,sieve,fs} delete

# Without `-n`, it shows the passwords among the settings that it is asked for.
- program: doveconf
  needsRoot: true
  privilegedRead: -n | [-h] {protocols,listen,mail_location,mail_plugins,mail_max_<id>,default_<id>_limit}...
  notRead: -n -P

- program: dovecot
  privilegedRead: -n | --version
  notRead: stop
  routine: reload

- program: rspamadm
  privilegedRead: configtest | control stat
  notRead: control reload
  routine: control {reload,reresolve}

- program: rspamc
  read: stat | uptime | counters
  notRead: stat_reset

- program: spamassassin
  read: --lint | --version
  notRead: --report

- program: sa-update freshclam
  routine: "[-v]"

- program: clamdscan
  read: -V | --version
  notRead: --remove /var/mail
  routine: --reload
  destructive: --remove*

- program: sa-learn
  destructive: --clear | --restore

- program: opendkim-genkey
  changesCredentials: <nothing>
