import type { Change } from '../../domain/changes/change.js';
import type { ChangeSite } from '../../domain/changes/prepared.js';
import { COMPOSE_FUNCTIONS } from '../../host/container/compose.js';
import { bash, type ScriptPart } from './frame.js';

type ContainerChange = Extract<Change, { kind: 'set-container' }>;

const NETWORK = 'Network.';

/** Lists the engine's arguments, up to the container's name. */
export function listUpdateArguments({ property, value }: ContainerChange): readonly string[] {
  if (property === 'NanoCpus') return ['update', '--cpus', String(Number(value) / 1e9)];
  if (!property.startsWith(NETWORK))
    return ['update', property === 'CpuQuota' ? '--cpu-quota' : '--pids-limit', value === '0' ? '-1' : value];
  const names = value === 'none' ? [] : value.split(' ');
  const options = names.flatMap((name) => [/^[\d.]+$/.test(name) ? '--ip' : '--alias', name]);
  return ['network', 'connect', ...options, property.slice(NETWORK.length)];
}

const CONNECT = bash`
network=#{property#*.}
state() {
  now=$(control inspect --type container --format '{{range $name, $_ := .NetworkSettings.Networks}} {{$name}} {{end}}' "$unit") || return
  if [[ $now == *" $network "* ]]; then echo connected; else echo disconnected; fi
}
check() {
  [ "$(state)" = disconnected ] || fail "$unit is already connected to $network"
  [[ $(control network inspect --format '{{.Driver}}' "$network") =~ ^(bridge|overlay)$ ]] || fail "there is no bridge or overlay network $network"
}
undo() { control network disconnect "$network" "$unit"; }
`;

const LIMIT = bash`
state() { now=$(control inspect --type container --format "{{json .HostConfig.$property}}" "$unit") && if [[ $now == [1-9]* ]]; then echo "$now"; else echo 0; fi; }
check() {
  now=$(state); [ "$now" != 0 ] || fail "$unit has no such limit"
  [ "$value" = 0 ] || [ "$value" -ge "$now" ] || fail "a limit below the current $now could stall the process"
}
undo() { prior=$(< "$dir/before"); [ "$property" != NanoCpus ] || prior+=e-9; control update "#{arguments[1]}" "$prior" "$unit"; }
`;

export const buildContainerPart = (change: ContainerChange): ScriptPart => ({
  variables: { property: change.property, value: change.value, arguments: listUpdateArguments(change) },
  functions: `${change.property.startsWith(NETWORK) ? CONNECT : LIMIT}\n${bash`apply() { control "#{arguments[@]}" "$unit"; }`}`,
});

/*
 * `render` prints the new file from the lines that the machine has, so that no secret is part of the step. `preview`
 * resolves the project with that file, which it mounts over the real one where no other process can see it.
 */
const PREVIEW = bash`
checksum() { sha256sum | cut -c 1-16; }
render() {
  local piece lines; mapfile -t lines < <(outside cat -- "$file")
  for piece in "#{pieces[@]}"; do
    case $piece in +*) printf '%s\n' "#{piece:1}" ;; *) set -- $piece; printf '%s\n' "#{lines[@]:$1:$2}" ;; esac
  done
}
resolve() { outside "$@" "#{compose[@]}" --profile '*' config --format json; }
preview() {
  [ -n "$file" ] || { resolve; return; }
  render | resolve unshare -m$([ $EUID = 0 ] || echo r) bash -c \
    'new=$(mktemp) || exit; trap "rm -f $new" EXIT; cat > "$new" && mount -n --bind "$new" "$0" && "$@"' "$file"
}
`;

export const buildPreviewPart = (
  file: string,
  pieces: NonNullable<ChangeSite['recreation']>['pieces'],
): ScriptPart => ({
  variables: {
    file,
    pieces: pieces.map((piece) => (typeof piece === 'string' ? `+${piece}` : `${piece.start} ${piece.count}`)),
  },
  functions: `${COMPOSE_FUNCTIONS}\n${PREVIEW}`,
});

/* Compose asks before it recreates a volume whose definition has changed, and takes no input as a refusal. */
const RECREATE = bash`
locate() { find_compose "$unit" "$manager" || fail "Compose did not create $unit"; }
created() { control inspect --type container --format '{{.Created}}' "$unit"; }
state() { echo "created $(created)#{file:+, checksum $(outside cat -- "$file" | checksum)}"; }
check() {
  [ "$(preview 2> /dev/null | checksum)" = "$resolved" ] || fail "the Compose project has changed since the plan was made"
  [ "$action" != inspect ] || return 0
  age=$(ps -o etimes= -p "$(main_pid)" 2> /dev/null)
  [ "$judged" = running ] || (( #{age:-0} < 30 )) || fail "$unit has recovered since the plan was made"
  [ "$judged" = stopped ] || [ "$(status)" != stopped ] || fail "$unit was stopped on purpose after the approval"
}
save() { created > "$dir/created" && { [ -z "$file" ] || { outside cat -- "$file" > "$dir/prior" && render > "$dir/new"; }; }; }
write() {
  [ -z "$file" ] || outside bash -c 'real=$(readlink -f "$0") && new=$(mktemp "$real.XXXXXX") || exit
    cp -a "$real" "$new" && cat > "$new" && sync "$new" && mv -f "$new" "$real" || { rm -f "$new"; false; }' "$file" < "$1"
}
up() { outside "#{compose[@]}" up --detach --no-deps --no-build --pull never --force-recreate "$service" < /dev/null; }
apply() { write "$dir/new" && up; }
undo() { write "$dir/prior" && { [ "$(created)" = "$(< "$dir/created")" ] || up; }; }
`;

export function buildRecreatePart(file: string, { recreation, unit }: ChangeSite): ScriptPart {
  const { variables, functions } = buildPreviewPart(file, recreation?.pieces ?? []);
  return {
    variables: { ...variables, operation: 'restart', judged: unit?.status ?? '', resolved: recreation?.resolved ?? '' },
    functions: `${functions}\n${RECREATE}`,
  };
}
