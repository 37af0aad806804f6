# Packages, logs, hardware, accounts and the rest of the operating system.

- program: apt
  read: "{list,policy,show} [<glob> | --installed | --upgradable | -a]..."
  notRead: remove nginx

- program: apt apt-get
  options: -<flags:qy>
  routine: clean | autoclean | update

- program: apt-cache
  read: "{policy,show,madison,depends,rdepends} [<name>...]"
  notRead: gencaches

- program: apt-mark
  read: showhold
  notRead: hold nginx

- program: yum dnf
  read: list {--,}installed [<name>...] | history [list | info <number>]
  notRead: history undo 3
  routine: clean {all,packages,metadata} | makecache

- program: snap
  privilegedRead: "{list,services,changes,version} [<name>...]"
  notRead: remove lxd

- program: update-alternatives
  read: --{display,list,query} <name>
  notRead: --auto java

- program: chkconfig
  read: --list [<name>...]
  notRead: nginx off

- program: ldconfig
  read: -p
  notRead: /tmp
  routine: <nothing>

# A rotation deletes the oldest copy of each log.
- program: logrotate
  read: (-d | --debug) /etc/logrotate.{conf,d/<name>}
  notRead: -f /etc/logrotate.conf

# `--vacuum-size` deletes the only record of the incident.
- program: journalctl
  routine: --rotate | --flush | --sync

- program: rsyslogd
  read: -N1 | -N 1 | -v
  notRead: -n

- program: sshd
  needsRoot: true
  privilegedRead: -t | -T
  notRead: -p 2222

- program: crontab
  destructive: -{i,}r{i,}

- program: systemd-cgtop
  privilegedRead: -b (-n {1,2,3} | -n{1,2,3}) [-<flags:mcit>...]
  notRead: -b -n 0

- program: iotop
  options: -<flags:boPaktq>
  privilegedRead: -{<flags:boPaktq>,}n {1,2,3,4,5} | -{<flags:boPaktq>,}n{1,2,3,4,5}
  notRead: -b

- program: prlimit
  read: (-p <number> | --pid <number>) [--{nofile,nproc,memlock,as,core}...]
  notRead: --pid 7 --nofile=1

- program: chrt
  read: -p <number>
  notRead: -p 5 7

- program: mountpoint
  read: "[-q] <path>"
  notRead: /data > /etc/motd

- program: getfacl
  read: "[<path> | -<flags:adnpe>]..."
  notRead: /data > /etc/motd

- program: getcap
  read: "[<path>...]"
  notRead: /bin/ping > /etc/motd

- program: getent
  read: "{passwd,group,services,protocols} <name>"
  notRead: shadow root

- program: modinfo
  read: "[<name>...]"
  notRead: loop > /etc/motd

- program: lastlog lsusb lsscsi getenforce sestatus runlevel rc-status systemd-detect-virt atq ntpstat
  read: <nothing>
  notRead: --clear

- program: dmidecode
  privilegedRead: "[{-t,-s,--type} <name> | -q]..."
  notRead: --dump-bin /etc/motd

- program: lshw
  privilegedRead: "[-short | -{C,c,class} <name>]..."
  notRead: -dump /etc/motd

- program: ipmitool
  privilegedRead: sel [list | elist | info] | sensor [list] | sdr [list | elist] | chassis status | mc info
  notRead: sel clear

- program: nvidia-smi
  read: "[-q | -L | -{i,d} <list> | --{query-gpu,query-compute-apps,format}=<list>]..."
  notRead: -r

- program: cpupower
  read: frequency-info | idle-info
  notRead: frequency-set -g powersave

- program: aa-status
  privilegedRead: <nothing>
  notRead: "> /etc/motd"

- program: auditctl
  privilegedRead: -s | -l
  notRead: -D

- program: passwd chpasswd gpasswd htpasswd smbpasswd ldappasswd useradd usermod userdel groupadd groupmod groupdel adduser deluser ssh-copy-id
  changesCredentials: <nothing>

- program: ssh-keygen
  changesCredentials: -{t,p,A}

- program: visudo setcap aa-disable aa-complain aa-teardown
  widensPrivilege: <nothing>

# The set-user-ID bit, and write access for everyone
- program: chmod
  widensPrivilege: |
    {<flags:ugoa>,}{+,=}{<flags:rwx>,}s{<flags:rwx>,}
    {4,6}{0,1,2,3,4,5,6,7}{0,1,2,3,4,5,6,7}{0,1,2,3,4,5,6,7}
    {0,}{0,1,2,3,4,5,6,7}{0,1,2,3,4,5,6,7}{2,3,6,7}
    {<flags:ug>,}{o,a}{<flags:ug>,}{+,=}{r,}w{x,}

- program: setenforce
  widensPrivilege: 0 | permissive
