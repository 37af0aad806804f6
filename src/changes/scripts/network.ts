import { type Change, isFirewalldTable, isFirewallSet, type NetworkTable } from '../../domain/changes/change.js';
import { isAcceptRule } from '../kinds/network-entries.js';
import { bash, type ScriptPart } from './frame.js';

type Of<Kind extends Change['kind']> = Extract<Change, { readonly kind: Kind }>;

/*
 * Bash functions that save and restore a network device's routes and neighbour entries. The kernel drops these when the
 * device loses its address or its link goes down.
 */
const DEVICE_FUNCTIONS = bash`
save_device() {
  ip address save dev "$1" > "$dir/addresses" && ip route save table all dev "$1" > "$dir/routes" &&
    ip neigh show dev "$1" nud permanent | sed "s/ PERMANENT.*/ dev $1/" > "$dir/neighbours"
}
restore_device() {
  ip address restore < "$dir/addresses"; for _ in 1 2; do ip route restore < "$dir/routes"; done
  while read -r line; do ip neigh replace $line nud permanent; done < "$dir/neighbours"; :
} 2> /dev/null
`;

/*
 * Bash functions for each kind of network table, such as routes or firewall rules. `list` prints the table's entries,
 * and `add` and `delete` each take an entry. In a table whose order matters, `add` also takes the entry's position.
 * Pathname expansion is off, so an unquoted entry is only split into words.
 */
const TABLES: Readonly<Record<NetworkTable, string>> = {
  route: bash`
list() { ip $family -o route show table all | sed -E 's/ (linkdown|dead|offload|trap|expires [0-9]+sec|error -[0-9]+)//g; s/\\//g'; }
add() { if [ "$operation" = add ]; then ip $family route add $1; else ip $family route append $1; fi; }
delete() { ip $family route del $1; }
`,
  'routing-rule': bash`
list() { ip $family rule show | sed 's/ \[detached\]//'; }
add() { ip $family rule add priority #{1/:/}; }
delete() { ip $family rule del priority #{1/:/}; }
`,
  address: `${DEVICE_FUNCTIONS}\n${bash`
list() { ip -o address show | while read -r _ device _ address _; do echo "$address dev $device"; done; }
add() { if [ "$operation" = add ]; then ip address add $1; else restore_device; [ "$(state)" = present ]; fi; }
delete() { set -- $1; save_device "$3" && ip address del "$@"; }
`}`,
  neighbour: bash`
list() { ip neigh show nud permanent | sed 's/ PERMANENT.*//'; }
add() {
  set -- $1; [ -z "$(ip neigh show to "$1" dev "$3" nud permanent)" ] || fail "$1 already has a permanent entry: delete it first"
  ip neigh replace "$@" nud permanent
}
delete() { set -- $1; ip neigh del "$1" dev "$3"; }
`,
  qdisc: bash`
list() { tc qdisc show | sed -nE 's/ refcnt [0-9]+//; s/( limit [0-9]+)p/\1/; s/^qdisc (\S+) \S+ (dev \S+ root)/\2 \1/p'; }
add() { tc qdisc add $1; }
delete() {
  set -- $1; [ "$(tc qdisc show dev "$2" | grep -cvE '^qdisc (ingress|clsact)')" = 1 ] ||
    fail "the queueing discipline of $2 has children, so deleting it cannot be rolled back"
  tc qdisc del dev "$2" root
}
`,
  iptables: bash`
list() { iptables -w -t "#{words[1]}" -S "#{words[3]}" | sed -n "s/^-A /-t #{words[1]} -A /p"; }
commit() { printf '*%s\n%s\nCOMMIT\n' "#{words[1]}" "$1" | iptables-restore --noflush; }
add() { commit "-I #{words[3]} $2 #{1#-t * -A * }"; }
delete() { commit "-D #{1#-t * -A }"; }
`,
  nftables: bash`
rules() { nft -a -s list chain "#{words[@]:0:3}" | sed -nE '/^\s*(table|chain) /d; s/^\s*(.* # handle [0-9]+)$/\1/p'; }
list() { rules | sed "s/ # handle [0-9]*$//; s/^/#{words[*]:0:3} /"; }
handle() { rules | sed -n "$1s/.* # handle //p"; }
add() {
  next=$(handle "$2")
  if [ -n "$next" ]; then nft "insert rule #{words[*]:0:3} position $next #{1#* * * }"; else nft "add rule $1"; fi
}
delete() { nft delete rule "#{words[@]:0:3}" handle "$(handle "$(position "$1")")"; }
`,
  // A deleted member's timeout is saved, so that a rollback does not turn a temporary ban into a permanent one.
  ipset: bash`
list() { ipset save "#{words[0]}" | awk '$1 == "add" { print $2, $3 }'; }
add() { ipset add $1 $(cat "$dir/options" 2> /dev/null); }
delete() {
  ipset save "#{words[0]}" | awk -v member="#{words[1]}" '$3 "" == member { sub(/ comment ".*"/, ""); $1 = $2 = $3 = ""; print }' > "$dir/options" &&
    ipset del $1
}
`,
  'nft-set': bash`
members() {
  nft list set "#{words[@]:0:3}" | tr '\n\t' '  ' | sed -E 's/ comment "[^"]*"//g' |
    sed -nE 's/.* elements = \{([^}]*)\}.*/\1\n/p' | tr , '\n' | sed -E 's/^ +| +$//g'
}
list() { members | sed -E "s/ (timeout|expires|counter) .*//; s/^/#{words[*]:0:3} /"; }
add() { nft "add element #{words[*]:0:3} { $(cat "$dir/member" 2> /dev/null || echo "#{words[*]:3}") }"; }
delete() {
  members | awk -v member="#{words[*]:3} " 'index($0 " ", member) == 1' > "$dir/member" &&
    nft "delete element #{words[*]:0:3} { #{words[*]:3} }"
}
`,
};

/** Lets a chain's default DROP policy be handled like a rule. Deleting it sets the policy to ACCEPT. */
const DROP_POLICIES: Readonly<Partial<Record<NetworkTable, string>>> = {
  iptables: bash`
list() { iptables -w -t "#{words[1]}" -S "#{words[3]}" | sed -n "s/^-P .* DROP$/-t #{words[1]} &/p"; }
add() { iptables -w -t "#{words[1]}" -P "#{words[3]}" DROP; }
delete() { iptables -w -t "#{words[1]}" -P "#{words[3]}" ACCEPT; }
`,
  nftables: bash`
list() { nft list chain "#{words[@]:0:3}" | sed -n "s/^\s*type .* policy drop;.*/#{words[*]:0:3} policy drop/p"; }
add() { nft "chain #{words[*]:0:3} { policy drop; }"; }
delete() { nft "chain #{words[*]:0:3} { policy accept; }"; }
`,
};

/*
 * Bash functions that find, add and delete an entry in a network table. A tool such as `ip` may print an entry
 * differently from how it was written. An entry therefore matches any line that contains all of its words in order, and
 * an added entry is recorded as the tool prints it. This loose matching is not used for firewall rules, where extra
 * words change the meaning.
 */
const ENTRY_FUNCTIONS = bash`
words=($entry)
entries() { list | sed -E 's/\s+$//; /"/!s/\s+/ /g'; }
position() { entries | grep -nFx -- "$1" | sed -n '1s/:.*//p'; }
matches() {
  all=$(entries) || return
  if [ -s "$dir/entry" ]; then grep -Fx -f "$dir/entry" <<< "$all"; return 0; fi
  grep -Fx -- "$entry" <<< "$all" || [ -n "$exact" ] || while read -r line; do
    n=0; for word in $line; do [ "$word" != "#{words[n]}" ] || n=$((n + 1)); done
    [ $n != #{#words[@]} ] || [ "#{line%% *}" != "#{words[0]}" ] || printf '%s\n' "$line"
  done <<< "$all"; :
}
state() {
  found=$(matches) || return; count=$(grep -c . <<< "$found")
  case $count in 0) echo absent ;; 1) echo present ;; *) echo "present $count times" ;; esac
}
check() {
  found=$(matches) || fail "the entries cannot be listed: check the names in the entry, and that the host has sudo"
  found=$(sort -u <<< "$found")
  if [ "$operation" = add ]; then [ -z "$found" ] || fail "the entry already exists"; return; fi
  [ -n "$found" ] || fail "the host has no such entry: list the entries, and copy one exactly"
  [[ $found != *$'\n'* ]] || fail "several entries match: copy a whole line"
  report entry "$found"
}
save() {
  entries > "$dir/list" || return
  [ "$operation" = add ] || { printf '%s\n' "$found" > "$dir/entry" && position "$found" > "$dir/position"; }
}
apply() {
  [ "$operation" = add ] || { delete "$found"; return; }
  add "$entry" "#{first:-$(($(wc -l < "$dir/list") + 1))}" || return
  added=$(comm -13 <(sort "$dir/list") <(entries | sort) | grep -v '^\(local\|broadcast\) ')
  [ -z "$added" ] || [[ $added = *$'\n'* ]] || printf '%s\n' "$added" > "$dir/entry"
}
undo() {
  if [ "$operation" = add ]; then delete "$(matches | sed -n 1p)"; return; fi
  at=$(< "$dir/position"); last=$(($(entries | wc -l) + 1)); add "$(< "$dir/entry")" $((at < last ? at : last))
}
`;

export function buildEntryPart({ table, operation, entry }: Of<'network'>): ScriptPart {
  const isFirewall = table === 'iptables' || table === 'nftables';
  const isPolicy = /^(-t \S+ -P|\S+ \S+ \S+ policy drop$)/.test(entry.trim());
  return {
    variables: {
      operation,
      entry: entry.trim().replace(/\bcounter packets \d+ bytes \d+/, 'counter'),
      family: /[\da-f]*:[\da-f]*:| pref (low|medium|high)/.test(entry) ? '-6' : '-4',
      exact: isFirewall || isFirewallSet(table) ? 'yes' : '',
      // Insert a rule that accepts traffic at the top of the chain, because it would have no effect after a rule that
      // drops the same traffic.
      first: isFirewall && isAcceptRule(entry) ? '1' : '',
    },
    functions: `${(isPolicy && DROP_POLICIES[table]) || TABLES[table]}\n${ENTRY_FUNCTIONS}`,
  };
}

/** Makes the inspection refuse a change to an nftables table that another program manages. */
export const buildTableOwnerPart = ({ entry }: Of<'network'>): ScriptPart => ({
  variables: { firewalld: isFirewalldTable(entry.trim().split(' ')[1]) ? 'yes' : '' },
  functions: bash`
locate() {
  [ -z "$firewalld" ] || fail "firewalld manages the table #{words[*]:0:2}: use firewall-cmd"
  [[ ! $(nft -t list table "#{words[@]:0:2}" 2> /dev/null | sed -n '1,3{/^\sflags /p}') =~ owner ]] ||
    fail "another program owns the table #{words[*]:0:2}, so only that program can change it"
}
`,
});

export const buildInterfacePart = ({ device, setting, value }: Of<'set-interface'>): ScriptPart => ({
  variables: { device, setting: setting === 'mtu' ? 'mtu' : '', value },
  functions: `${DEVICE_FUNCTIONS}\n${bash`
state() {
  link=$(ip -o link show dev "$device") || return
  if [ -n "$setting" ]; then link=#{link#* mtu }; echo "#{link%% *}"; elif [[ $link = *[\<,]UP[,\>]* ]]; then echo up; else echo down; fi
}
check() { ip link show dev "$device" > /dev/null 2>&1 || fail "the host has no interface $device"; }
save() { save_device "$device"; }
apply() { ip link set dev "$device" $setting "$value"; }
undo() { ip link set dev "$device" $setting "$(< "$dir/before")" && restore_device; }
`}`,
});

export const buildSysctlPart = ({ name, value }: Of<'set-sysctl'>): ScriptPart => ({
  variables: { file: `/proc/sys/${name.replaceAll('.', '/')}`, value },
  functions: bash`
state() { current=$(< "$file") && echo "=" $current; }
check() { [ -f "$file" ] && cat "$file" > /dev/null 2>&1 || fail "the host has no readable $file"; }
apply() { printf '%s\n' "$value" > "$file"; }
undo() { prior=$(< "$dir/before"); printf '%s\n' "#{prior:2}" > "$file"; }
`,
});
