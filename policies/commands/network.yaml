# DNS, DHCP, firewalls, routing, VPNs and time.

- program: rndc
  needsRoot: true
  privilegedRead: status | zonestatus <name> [IN [<id>]] | dnssec -status <name> | managed-keys status
  notRead: stop
  routine: |
    reconfig | stats | notrace | querylog {on,off} | dumpdb [-cache] | flush [<id>] | {flushname,flushtree} <name> [<id>]
    {reload,thaw,sync} [<name> [IN [<id>]]]
    {refresh,notify,sign,loadkeys} <name> [IN [<id>]]
  destructive: delzone | managed-keys destroy
  widensPrivilege: validation off

# `-p` prints the keys.
- program: named-checkconf
  needsRoot: true
  privilegedRead: "[-<flags:zjl>]... [/etc/{bind/,}named.conf{.local,.options,}]"
  notRead: -p

- program: named-checkzone
  read: "[-<flags:qdj>] <name> <file>"
  notRead: -o /etc/bind/db.a a /etc/bind/db.b

- program: nsd-checkzone
  read: <name> <file>
  notRead: a /etc/nsd/a.zone > /etc/motd

- program: kzonecheck
  read: "[-o <name>] <file>"
  notRead: /etc/knot/a.zone > /etc/motd

- program: named
  read: -v | -V
  notRead: -g

# `stats` resets the counters.
- program: unbound-control
  needsRoot: true
  privilegedRead: status | stats_noreset | list_{stubs,forwards,local_zones,local_data,auth_zones} | dump_{infra,requestlist} | lookup <name>
  notRead: stats
  routine: |
    reload | reload_keep_cache | log_reopen | stats | flush_{bogus,negative}
    {flush,flush_zone,flush_infra,auth_zone_reload} (<name> | .) | flush_type <name> <id>

- program: unbound-checkconf
  needsRoot: true
  privilegedRead: "[/etc/unbound/unbound.conf]"
  notRead: /etc/shadow

- program: nsd-control
  needsRoot: true
  privilegedRead: status | stats_noreset | zonestatus [<name>]
  notRead: stop
  routine: reconfig | log_reopen | {reload,notify,transfer} [<name>]
  destructive: delzone*

- program: knotc
  needsRoot: true
  privilegedRead: status | stats | conf-check | zone-{status,check} [<name>]
  notRead: stop
  routine: reload | zone-{reload,refresh,notify,sign,thaw} [<name>]
  destructive: zone-{purge,restore,unset}

- program: pdns_control
  needsRoot: true
  privilegedRead: rping | status | uptime | version | list-zones | show <glob>
  notRead: quit
  routine: reload | rediscover | purge [<name>{$,}] | notify <name>

- program: pdnsutil
  needsRoot: true
  privilegedRead: "{list,check}-all-zones | {list,check,show}-zone <name>"
  notRead: clear-zone a.test
  routine: "{rectify-zone,increase-serial} <name>"
  destructive: "{delete,clear,load}-zone | delete-rrset | zone {delete,clear,load} | rrset delete"
  changesCredentials: remove-zone-key | disable-dnssec

- program: rec_control
  needsRoot: true
  privilegedRead: ping | version | get-all | get <id>...
  notRead: quit
  routine: reload-zones | wipe-cache <name>{$,}...

- program: dnsmasq
  read: --test | --version
  notRead: --no-daemon

- program: dhcpd
  read: -t [-cf /etc/dhcp/dhcpd.conf]
  notRead: eth0

- program: resolvectl
  privilegedRead: status [<name>...] | statistics | dns | domain
  notRead: dns eth0 192.0.2.1
  routine: flush-caches | reset-server-features

- program: nscd
  routine: -i {hosts,passwd,group}

- program: sss_cache
  routine: -E | -{u,g} <name>

- program: networkctl
  options: --no-pager | -a
  privilegedRead: "{list,status} <options> [<name>...]"
  notRead: down eth0

- program: nmcli
  privilegedRead: general [status] | {d,dev,device} [status | show [<name>]] | {c,con,connection} [show [--active]]
  notRead: con down eth0

- program: ifconfig
  read: "[-a | -s | <name>]"
  notRead: eth0 down

- program: brctl
  read: "{show,showmacs,showstp} [<name>...]"
  notRead: delbr br0

# Without `-s`, it updates its history file.
- program: nstat
  read: -{<flags:az>,}s{<flags:az>,} [<name>...]
  notRead: -r

- program: ufw
  needsRoot: true
  privilegedRead: status [verbose | numbered]
  notRead: deny 22
  widensPrivilege: disable | reset

- program: firewall-cmd
  privilegedRead: (--{state,permanent} | --list-{all,all-zones,ports,services,rich-rules} | --get-{active-zones,default-zone,zones} | --zone=<name>)...
  notRead: --panic-on

# Emptying one named chain can be a repair.
- program: iptables* ip6tables*
  widensPrivilege: -F | --flush
  unless: (-F | --flush) <word>

# The word after `-t` is a table, and not a chain.
- program: iptables* ip6tables*
  widensPrivilege: (-F | --flush) (-t | --table)
  unless: (-F | --flush) <word> (-t | --table)

- program: nft
  widensPrivilege: flush ruleset

- program: fail2ban-client
  needsRoot: true
  privilegedRead: "{status,ping,banned,version} [<name>...] | get <name> {bantime,findtime,maxretry,ignoreip,banip,logpath} | -t"
  notRead: stop
  routine: reload [<name>] | (unban | set <name> unbanip) <ip>...

- program: ipset
  needsModule: ip_set
  privilegedRead: (list | -L) [<name> | -n | -t]...
  notRead: flush

- program: ipvsadm
  needsRoot: true
  needsModule: ip_vs
  privilegedRead: -{L,l}{<flags:nc>,} [-n | -c | --stats | --rate]...
  notRead: -C

- program: conntrack
  needsModule: nf_conntrack
  privilegedRead: -C | -S | -L [-p <id> | -{s,d} <ip> | --{sport,dport} <number> | --state <id>]...
  notRead: -F

- program: birdc
  privilegedRead: show {status,protocols,route,interfaces} [<name>...]
  notRead: down

- program: vtysh
  privilegedRead: -c "show {{ip ,}bgp summary,ip route,ip ospf neighbor,interface brief,bfd peers}"
  notRead: -c configure

- program: ovs-vsctl
  privilegedRead: show | list-br
  notRead: del-br br0

# `dump` and `showconf` print the private key.
- program: wg
  needsRoot: true
  privilegedRead: "[show [<name> [{peers,endpoints,allowed-ips,latest-handshakes,transfer,listen-port}]]]"
  notRead: show wg0 dump

- program: ipsec strongswan
  needsRoot: true
  privilegedRead: "{status,statusall} [<name>]"
  notRead: down office
  routine: reload | update | rereadall

- program: swanctl
  needsRoot: true
  privilegedRead: --list-{sas,conns,pols} | --stats
  notRead: --terminate --ike office
  routine: --load-{all,conns}

- program: tailscale
  privilegedRead: status | version | ip
  notRead: down

- program: chronyc
  options: -<flags:nNcva>
  privilegedRead: tracking | sources | sourcestats | activity | ntpdata | serverstats | selectdata | clients
  notRead: makestep
  routine: makestep | online | refresh | reload sources | burst <number>/<number>

- program: ntpq
  options: -<flags:nw>
  read: -{<flags:nw>,}p{<flags:nw>,} | -c {rv,peers,associations,sysinfo}
  notRead: -c saveconfig

- program: timedatectl
  routine: set-ntp {true,yes,on,1}

- program: hwclock
  privilegedRead: "[--show | -r]"
  notRead: --hctosys
  routine: --systohc | -w
