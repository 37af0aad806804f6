import { bash } from './bash.js';

export const HOST_FUNCTIONS = bash`
describe_holder() {
  local groups title
  [[ $1 =~ ^[0-9]+$ && -r /proc/$1/comm ]] || return
  read -r -d '' groups < /proc/$1/cgroup; IFS= read -r -d '' title < /proc/$1/comm
  holders+=("$1"); emit holder "$1" "$groups"$'\n'"\${title//$'\n'/ }"
}

read_listeners() {
  local word found=() IFS=$' ,\n'
  capture listeners ss -ltnpe || return
  sockets=$text
  for word in $sockets; do [[ $word == pid=* && $word =~ ^pid=([1-9][0-9]{0,8})$ ]] && found[BASH_REMATCH[1]]=\${word#pid=}; done
  for word in "\${found[@]:0:60}"; do describe_holder $word; done
}

read_network() {
  capture route ip -o route show table all
  capture address ip -o address
  read_traffic_rules
}

read_traffic_rules() {
  capture routing-rule ip rule
  capture neighbour ip neigh show nud permanent
  capture interface ip -o link
  capture qdisc tc qdisc show
  capture_as_root iptables iptables-save -c
  capture_as_root nftables nft -a list ruleset
  if type -P ipset > /dev/null; then capture_as_root ipset ipset save; else emit out ipset ''; fi
}

# Sudo rules that do not allow bash may still allow these exact commands.
capture_as_root() {
  if [ $EUID = 0 ]; then capture "$@"
  elif [ -n "$use_sudo" ] && sudo -n -l "\${@:2}" > /dev/null; then capture "$1" sudo -n "\${@:2}"
  else emit skip "$1" denied; fi
}

# Sets $text to a unit or cron file, and the executable scripts outside the system's own directories that it names.
read_job() {
  local file rest count=0 system='^/((usr/)?s?bin|proc|sys|dev)/'
  IFS= read -r -N 65536 rest < "$1"; text=$rest
  while ((count < 4)) && [[ $rest =~ (/[A-Za-z0-9_./-]+)(.*) ]]; do
    file=\${BASH_REMATCH[1]} rest=\${BASH_REMATCH[2]}
    [[ ! $file =~ $system ]] && ((++count)) || continue
    [ -f "$file" ] && [ -x "$file" ] && [ -z "\${has_role[start$file]}" ] && text+=$(head -c 65536 -- "$file" | grep -I '')$'\n'
  done
}

# Reports the locally defined units and cron files that name the node and send a signal or stop a unit.
find_jobs() {
  local file job text count=0 names=(-e "\${name:-:$port}")
  for file in "\${start_files[@]}"; do [ -z "\${has_role[program$file]}" ] || [[ $file == /bin/* || $file == /usr/bin/*sh ]] || names+=(-e "\${file##*/}"); done
  while IFS= read -r -d '' file; do
    [ "$file" != late ] && [ $((count += 1)) -le 100 ] || { emit skip jobs 'there are too many to search'; return; }
    [ -r "$file" ] || { emit skip jobs denied; return; }
    [ -z "\${has_role[start$file]}" ] || continue
    read_job "$file"
    [[ $text =~ kill|fuser|systemctl ]] && text=$(printf %s "$text" | grep -av '^[[:space:]]*#') || continue
    [[ $text =~ (^|[^A-Za-z])(p?kill|killall|fuser)[[:space:]]|systemctl[^$'\n']*(stop|restart|freeze) ]] || continue
    grep -qF "\${names[@]}" <<< "$text" || continue
    job=$file
    if [[ $file == *.service ]]; then
      job=\${file##*/}
      if timeout 2 systemctl -q is-active -- "\${job%.*}.timer"; then job=\${job%.*}.timer
      else case $(timeout 2 systemctl is-active -- "$job") in
        activ*) ;; ?*) continue ;; *) emit skip jobs 'systemd did not respond'; return ;;
      esac; fi
    fi
    text=$(cksum <<< "$text"); emit job "$job" "checksum \${text%% *}"
  done < <(timeout 1 find /etc/systemd/system /run/systemd/transient /etc/cron.d /etc/crontab -maxdepth 1 -type f \
    \( -name '*.service' -o -path '/etc/cron*' \) -print0; [ $? != 124 ] || printf 'late\0')
  emit out jobs ''
}

# Reading stat_refresh makes the kernel do work, and the other excluded files hold keys or counters.
read_sysctls() {
  emit out sysctl "$(cd /proc/sys && timeout 2 grep -rs '' net/core net/ipv4 net/ipv6/conf/all net/netfilter net/unix vm fs kernel \
    --exclude-dir={neigh,random,binfmt_misc,quota,sched_domain,pty,nf_log,'veth*','cali*'} \
    --exclude={stat_refresh,'*_key','*secret*'} | head -n 2000)"
}
`;
