# Disks, RAID, volumes, file systems, storage clusters and backups.

# A log's name may be followed by settings, as in `scterc,70,70`.
- program: smartctl
  needsRoot: true
  options: -<flags:aHixAc> | --{all,health,info,xall} | -d <id>{\,<number>,} | -l <id>
  privilegedRead: <device> | --scan
  notRead: -l scterc,70,70 /dev/sda
  routine: -t {short,long} <device>

- program: nvme
  privilegedRead: "{list,smart-log,error-log,id-ctrl} [<device> | -o <id> | --output-format <id>]..."
  notRead: reset /dev/nvme0
  destructive: format | sanitize | delete-ns

- program: hdparm
  privilegedRead: -{i,I} <device>
  notRead: -W0 /dev/sda

- program: blkid
  privilegedRead: "[<device>...]"
  notRead: -g

- program: fdisk sfdisk
  privilegedRead: -l [<device>...]
  notRead: /dev/sda

- program: parted
  privilegedRead: "[-s] -l"
  notRead: /dev/sda rm 1

- program: parted sgdisk sfdisk
  destructive: rm | mklabel | --zap{-all,} | -Z | --delete

- program: mkfs mkfs.* mke2fs wipefs blkdiscard lvremove vgremove pvremove lvreduce
  destructive: <nothing>

- program: dd
  destructive: of=/dev/*
  unless: of=/dev/null

# The last `of` counts.
- program: dd
  destructive: of=/dev/null of=/dev/*

- program: cryptsetup
  privilegedRead: status <name>
  notRead: close data
  destructive: luksFormat | erase | luksErase
  changesCredentials: luks{AddKey,ChangeKey,RemoveKey,KillSlot}

- program: losetup
  privilegedRead: "[-a | -l | --list]"
  notRead: -D

- program: dmsetup
  privilegedRead: "{ls,status,info,deps} [<name>...]"
  notRead: remove data

- program: multipath
  privilegedRead: -l | -ll
  notRead: -F

- program: iscsiadm
  privilegedRead: -m session [-P {0,1,2} | -P{0,1,2}]
  notRead: -m session -u
  routine: -m session (-R | --rescan)

- program: mdadm
  needsRoot: true
  privilegedRead: (-{D,E,Q} | --{detail,examine,query}) [<device> | --scan]...
  notRead: --stop /dev/md0
  routine: --action=check <device>
  destructive: -C | --create | --zero-superblock

- program: storcli storcli64 perccli perccli64
  privilegedRead: "[/c<resource>] show [all]"
  notRead: /c0/v0 del
  destructive: del | delete | start {init,erase}

- program: lvs vgs pvs
  needsRoot: true
  privilegedRead: "[<resource> | <device> | -<flags:av> | -{a,}o <list> | -o<list> | --{options,units} <list> | --noheadings]..."
  notRead: --config a

- program: lvdisplay vgdisplay pvdisplay
  needsRoot: true
  privilegedRead: "[<resource> | <device> | -<flags:vm>]..."
  notRead: --config a

- program: lvresize
  destructive: (-{L,l} | --{size,extents}) -{0,1,2,3,4,5,6,7,8,9}* | {-L,-l,--size=,--extents=}-*

- program: lvconvert
  destructive: --merge{snapshot,thin,}

# Without a size, these only grow.
- program: resize2fs pvresize
  routine: <device>

- program: xfs_growfs
  routine: "[-d] <path>"

- program: fstrim
  routine: (-<flags:av> | <path>)...

- program: tune2fs
  privilegedRead: -l <device>
  notRead: -l -m 0 /dev/sda

- program: dumpe2fs
  privilegedRead: -h <device>
  notRead: -h /dev/sda > /etc/motd

- program: xfs_info
  privilegedRead: <path>
  notRead: /data > /etc/motd

# A repair discards what it cannot make sense of. With `-n`, it only looks.
- program: fsck fsck.* e2fsck xfs_repair
  destructive: <text>
  unless: -{<id>,}{n,N}{<id>,}

- program: repquota
  privilegedRead: "[-<flags:asug> | <path>]..."
  notRead: -a > /etc/motd

# A number would make these repeat.
- program: zpool
  needsModule: zfs
  privilegedRead: "{status,list,iostat} [<word> | -<flags:vxHPp>]... | get <list> [<word>]"
  notRead: offline tank sda
  routine: scrub [-s | -p] <word> | trim <word>
  destructive: destroy | labelclear | create

- program: zfs
  needsModule: zfs
  privilegedRead: "{list,get} [<list> | <resource> | -<flags:rHptosSd>]..."
  notRead: set readonly=on tank
  routine: snapshot [-r] <resource>
  destructive: destroy | rollback | {receive,recv} -*F*

- program: btrfs
  privilegedRead: ({filesystem,fi} {show,df,usage} | device {stats,usage} | {scrub,balance} status | subvolume list) [<path>...]
  notRead: device stats -z /data
  routine: (scrub {start,cancel,resume} | balance start -{d,m}usage=<number>... | {filesystem,fi} resize max) <path>
  destructive: sub* del* | check --repair | rescue zero-log

- program: exportfs
  privilegedRead: "[-v | -s]"
  notRead: -ua
  routine: -<flags:rav>...

- program: nfsstat
  read: "[-<flags:csmnrl34>...]"
  notRead: -z

- program: showmount
  read: "[-{e,a,d}] [<host>]"
  notRead: -e > /etc/motd

- program: smbstatus
  privilegedRead: "[-<flags:bpSL>]"
  notRead: -s /tmp/smb.conf

- program: testparm
  read: -s
  notRead: -s /etc/shadow

- program: smbcontrol
  routine: "{all,smbd,nmbd,winbindd} reload-config"

- program: ceph
  options: -f <id> | --format <id>
  privilegedRead: |
    -s | status | versions | quorum_status | {health,df} [detail] | {mon,mds,mgr,pg,osd} stat | {mon,osd} dump
    fs {status,ls} | crash {ls,ls-new} | crash info <name> | balancer status | orch (ps | ls | host ls)
    osd (tree [down] | df [tree] | status | perf | blocked-by | {ok-to-stop,safe-to-destroy} <name>...)
    osd pool (ls [detail] | stats | autoscale-status | get <name> <id>)
    osd (crush (tree | rule ls) | find <number> | utilization) | mgr services | time-sync-status | progress
    pg dump_stuck [<id>] | pg <number>.<id> query
  notRead: osd out 3
  routine: |
    osd {set,unset} {noout,norebalance,noscrub,nodeep-scrub} | osd unset {nobackfill,norecover}
    pg {scrub,deep-scrub} <name> | crash (archive <name> | archive-all)
  changesCredentials: auth {add,del,caps,import,get-or-create}

- program: rados
  privilegedRead: df | lspools | list-inconsistent-{pg,obj} <name>
  notRead: put a /tmp/a

- program: rbd
  privilegedRead: ({ls,info,status,du,showmapped} | snap ls) [<resource> | -p <name>]...
  notRead: unmap /dev/rbd0

- program: ceph rbd rados ceph-volume
  destructive: purge | destroy | rm | delete | lost | mark_unfound_lost | zap | snap rollback

- program: gluster
  needsRoot: true
  privilegedRead: |
    peer status | {pool,volume} list | volume {status,info} [<name>]
    volume heal <name> info [summary | split-brain]
  notRead: volume stop data
  routine: volume heal <name> [full]
  destructive: volume {delete,remove-brick} | snapshot {delete,restore}

- program: drbdadm
  needsRoot: true
  needsModule: drbd
  privilegedRead: "{status,role,cstate,dstate} [<name>...]"
  notRead: primary r0
  routine: "{verify,resume-sync} <name>"
  destructive: --discard-my-data | --overwrite-data-of-peer | invalidate* | {create,wipe}-md

- program: aws gsutil gcloud s3cmd mc rclone
  destructive: rm | rb | del | delete* | purge | terminate* | sync --delete

- program: rsync
  destructive: --del | --delete*

- program: tar
  read: "{-,}{<flags:vzjJ>,}t{<flags:vzjJ>,}f <path>"
  notRead: -xf /var/backups/etc.tar

# Without `--no-lock`, even a listing writes a lock, which makes `prune` fail. `unlock` removes only stale locks.
- program: restic
  options: -{r,p} <path> | --{repo,password-file} <path> | --{no-cache,json,compact} | --latest <number>
  privilegedRead: |
    --no-lock <options> (snapshots | stats [latest] | list locks) | version
    (snapshots | stats [latest] | list locks) <options> --no-lock
  notRead: snapshots
  routine: snapshots | stats [latest] | list locks | unlock | check | cache --cleanup
  destructive: forget | prune | restore | rewrite
  changesCredentials: key {add,remove,passwd}

# Without `--bypass-lock`, a listing makes a backup that starts meanwhile fail. `info` rewrites the cache.
# `break-lock` also removes the lock of a running backup.
- program: borg
  options: --last <number> | --{short,json}
  privilegedRead: |
    (--bypass-lock list | list <options> --bypass-lock) <options> <path>{::<name>,} | --version
    list <options> <path>{::<name>,} <options> --bypass-lock
  notRead: list /mnt/backup
  routine: "{list,info} <options> <path>{::<name>,} | check <path>"
  destructive: prune | delete | compact | recreate | extract | --repair
  changesCredentials: key {change-passphrase,import}

- program: borgmatic duplicity kopia velero proxmox-backup-client
  destructive: prune | delete | forget | restore | remove-*

# Without `--no-expire-auto`, `backup` also expires old backups.
- program: pgbackrest
  options: --{stanza,output,set,repo,type} <name> | --log-level-console {warn,info,detail}
  privilegedRead: info | version
  notRead: stop
  routine: check | verify | start | --no-expire-auto <options> backup | backup <options> --no-expire-auto
  destructive: restore | expire | stanza-delete | --repo*-retention-*

- program: barman
  privilegedRead: "{status,list-{backup,server}{s,},show-backup,replication-status} [<name>...]"
  notRead: cron
  routine: "{check,switch-wal,backup} <name>"
  destructive: recover | restore | delete

- program: wal-e wal-g
  read: backup-list
  notRead: backup-push /srv/a
  destructive: backup-fetch | delete

- program: xtrabackup mariabackup
  destructive: --{copy,move}-back
