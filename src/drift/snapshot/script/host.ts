import { bash } from './bash.js';

/** Bash functions that read the state which all processes on a host share. */
export const HOST_FUNCTIONS = bash`
describe_holder() {
  [[ $1 =~ ^[0-9]+$ && -r /proc/$1/comm ]] && emit holder "$1" "$(< /proc/$1/cgroup)"$'\n'"$(tr '\n' ' ' < /proc/$1/comm)"
}

read_listeners() {
  local holder
  capture listeners ss -ltnpe || return
  sockets=$text
  for holder in $(printf %s "$sockets" | grep -oE 'pid=[0-9]+' | sort -u | head -n 60); do describe_holder "\${holder#pid=}"; done
}

read_network() {
  capture route ip -o route show table all
  capture routing-rule ip rule
  capture address ip -o address
  capture neighbour ip neigh show nud permanent
  capture interface ip -o link
  capture qdisc tc qdisc show
  capture_as_root iptables iptables-save -c
  capture_as_root nftables nft -a list ruleset
}

# Sudo rules that do not allow bash may still allow these exact commands.
capture_as_root() {
  if [ $EUID = 0 ]; then capture "$@"
  elif [ -n "$use_sudo" ] && sudo -n -l "\${@:2}" > /dev/null; then capture "$1" sudo -n "\${@:2}"
  else emit skip "$1" denied; fi
}

# Reading stat_refresh makes the kernel do work, and the other excluded files hold keys or counters.
read_sysctls() {
  emit out sysctl "$(cd /proc/sys && timeout 2 grep -rs '' net/core net/ipv4 net/ipv6/conf/all net/netfilter net/unix vm fs kernel \
    --exclude-dir={neigh,random,binfmt_misc,quota,sched_domain,pty,nf_log,'veth*','cali*'} \
    --exclude={stat_refresh,'*_key','*secret*'} | head -n 2000)"
}
`;
