import { type ChangeSite, isDeep, type PathChange } from '../../domain/changes/prepared.js';
import { DATA_SOURCES } from '../classifiers/data-guard.js';
import { isWithin, normalisePath } from '../classifiers/paths.js';
import { getPathAccess } from '../classifiers/restricted-paths.js';
import type { SelfScope } from '../classifiers/self.js';
import { literal } from '../shell/words.js';
import { forbid, forbidSelf, isOwnUnit, type Refusal } from './refusal.js';

export interface PathLimits {
  readonly self: SelfScope;
  /** In a test lab, the only directories that may be changed. They may be inside Medic's own state directory. */
  readonly confinedTo?: readonly string[];
}

/** Checks paths as written, as resolved, and under every other path that leads to the same file. */
export function checkPathChange(change: PathChange, site: ChangeSite, limits: PathLimits): Refusal | null {
  const { realPath, realTo, aliases = [], toAliases = [] } = site;
  const to = 'to' in change && change.to?.startsWith('/') ? change.to : undefined;
  const paths = distinct(change.path, realPath, ...aliases);
  const destinations = distinct(to, realTo, ...toAliases);
  // Unmounting a protected file from another path, as when /dev/null masks a file, leaves the protected file alone.
  // A lab's folders may be on a bind mount, and so have other paths outside the lab.
  const ignoresAliases = change.kind === 'mount' || limits.confinedTo !== undefined;
  const isRemount = change.kind === 'mount' && change.operation === 'remount';
  // Until the host has been inspected, the file's mode is unknown.
  const mayBeKey = change.kind === 'set-mode' && (realPath === undefined || site.tightensMode === true);
  const protectedPath = (ignoresAliases ? distinct(change.path, realPath, to, realTo) : [...paths, ...destinations])
    .map((path) => checkProtectedPath(path, { isDeep: isDeep(change) && !isRemount, mayBeKey, site, limits }))
    .find((refusal) => refusal !== null);
  return protectedPath ?? checkMode(change, paths, site) ?? checkData(change, { paths, destinations }, site);
}

const distinct = (...paths: readonly (string | undefined)[]): readonly string[] => [
  ...new Set(paths.flatMap((path) => (path === undefined ? [] : [normalisePath(path)]))),
];

/** These may never be changed, and neither may any path that queries are not allowed to read. */
const SYSTEM_PATHS = [
  ...['/proc', '/sys', '/dev', '/boot', '/etc/passwd', '/etc/group', '/etc/pam.d', '/etc/sudo.conf', '/etc/polkit-1'],
  ...[
    '/etc/ssl/private',
    '/etc/security/opasswd',
    '/etc/kubernetes/admin.conf',
    '/var/lib/kubelet',
    '/etc/ld.so.preload',
  ],
];
const SYSTEM_DIRECTORY = /^\/(usr|(usr\/)?(s?bin|lib\w*)|etc|var|run|home|root)?$/;
const MEDIC_PATH = /\/\.local\/state\/medic(\/|$)|^\/run\/medic-mounts(\/|$)/;

const KEY_FILE = /(\.(key|p12|pfx|jks|keystore)|key\d*\.pem)$/i;
const KEY_FOLDERS = ['/etc/ssl/private', '/etc/letsencrypt'];

/** Leaves out the keys in other protected folders, such as `.ssh`. */
function isServiceKey(path: string): boolean {
  const folder = path.slice(0, path.lastIndexOf('/'));
  const isOpen = getPathAccess(literal(folder)) === 'open' && !SYSTEM_PATHS.some((one) => isWithin(folder, one));
  return KEY_FILE.test(path) && (isOpen || KEY_FOLDERS.some((one) => isWithin(folder, one)));
}

const GROUP_AND_OTHERS = 0o077;

/** Checks whether a new mode only takes permissions away from a file's group and from other users. */
export function tightensMode(before: string | undefined, after: string): boolean {
  if (!before) return false;
  const [old, wanted] = [Number.parseInt(before, 8), Number.parseInt(after, 8)];
  return wanted !== old && (old & (wanted | ~GROUP_AND_OTHERS)) === wanted;
}

interface PathUse {
  readonly isDeep: boolean;
  /** Servers refuse a key that others can access, and taking that access away exposes nothing. */
  readonly mayBeKey: boolean;
  readonly site: ChangeSite;
  readonly limits: PathLimits;
}

function checkProtectedPath(path: string, { isDeep, mayBeKey, site, limits }: PathUse): Refusal | null {
  const { self, confinedTo } = limits;
  const reaches = (other: string) => isWithin(path, other) || (isDeep && isWithin(other, path));
  if (confinedTo)
    return confinedTo.some((directory) => isWithin(path, directory) && path !== directory)
      ? null
      : forbidSelf(`${path} is outside the lab's node directories (${confinedTo.join(', ') || 'none'})`);
  const isUnitFile = path.includes('/systemd/') && path.split('/').some((name) => isOwnUnit(name, self));
  const ownPaths = [...self.paths.map(normalisePath), ...(site.journal ? [site.journal] : [])];
  if (isUnitFile || MEDIC_PATH.test(path) || ownPaths.some(reaches))
    return forbidSelf(`the change affects Medic's own files through ${path}`);
  if (mayBeKey && isServiceKey(path)) return null;
  if (
    getPathAccess(literal(path)) === 'secret' ||
    SYSTEM_PATHS.some(reaches) ||
    (isDeep && SYSTEM_DIRECTORY.test(path))
  )
    return forbid(`${path} is or contains a secret, an account file or operating system files`);
  return null;
}

const SETUID = 0o4000;
const SETGID = 0o2000;
const WORLD_WRITABLE = 0o002;

function checkMode(change: PathChange, paths: readonly string[], site: ChangeSite): Refusal | null {
  if (!('mode' in change)) return null;
  const mode = Number.parseInt(change.mode, 8);
  if (mode & SETUID || (mode & SETGID && change.kind === 'create-file'))
    return forbid(`the mode ${change.mode} would let a program run as another user`);
  const mayBeData = findOverlap(paths, site) !== undefined || (site.hasUnknownData && !paths.includes('/tmp'));
  return mode & WORLD_WRITABLE && mayBeData
    ? forbid(`the mode ${change.mode} could let every user write to the service's data`)
    : null;
}

const findOverlap = (paths: readonly string[], { dataDirs }: ChangeSite): string | undefined =>
  dataDirs.find((directory) => paths.some((path) => isWithin(path, directory) || isWithin(directory, path)));

const findContaining = (paths: readonly string[], { dataDirs }: ChangeSite): string | undefined =>
  dataDirs.find((directory) => paths.some((path) => isWithin(path, directory) && !dataDirs.includes(path)));

const METADATA_KINDS: readonly PathChange['kind'][] = ['set-owner', 'set-mode', 'set-attribute', 'grant-owner-access'];

/** Paths that by convention hold configuration, programs or logs. */
const NOT_DATA =
  /^\/(etc|usr|lib|run\/systemd|var\/log)\/|\/(conf|config|scripts|bin)\/[^/]+$|\.(toml|ya?ml|cnf|ini|service|sh)$/;

/**
 * Refuses a change that could alter a data directory. A move or a mount may have a data directory as its destination,
 * because neither can replace existing data. A move never overwrites, and the mount command refuses to mount over a
 * data directory that is not empty.
 */
function checkData(
  change: PathChange,
  { paths, destinations }: { readonly paths: readonly string[]; readonly destinations: readonly string[] },
  site: ChangeSite,
): Refusal | null {
  if (METADATA_KINDS.includes(change.kind)) return null;
  const operation = change.kind === 'mount' ? change.operation : null;
  if (change.kind === 'mount' && operation === 'remount' && !change.options?.split(',').includes('ro')) return null;
  const directory =
    (operation === 'mount' ? findContaining(paths, site) : findOverlap(paths, site)) ??
    (change.kind === 'move' ? findContaining(destinations, site) : findOverlap(destinations, site));
  if (directory !== undefined)
    return forbid(
      `the step would alter the data directory ${directory}${nameOwner(directory, site)}, where only owners, modes and attributes may change`,
    );
  // Skip the remaining check until the host has resolved the path, because a symlink could point anywhere.
  if (!site.hasUnknownData || site.realPath === undefined || change.kind === 'create-directory') return null;
  const unknown = [site.realPath, change.kind === 'move' ? site.realTo : undefined].find(
    (path) => path !== undefined && !NOT_DATA.test(path),
  );
  if (unknown === undefined) return null;
  const services = site.dataOwners?.flatMap(({ service, isUnknown }) => (isUnknown ? service : [])).join(', ');
  return forbid(
    `${unknown} might hold data of ${services || 'the service'} on ${site.host} (list its data directories in \`dataDirs\`, or set \`dataDirs: []\` if it has none)`,
  );
}

/** A directory that was reached through a link is in no service's list, so each service with data is named. */
function nameOwner(directory: string, { dataOwners = [] }: ChangeSite): string {
  const exact = dataOwners.filter(({ dataDirs }) => dataDirs.includes(directory));
  const owners = exact.length > 0 ? exact : dataOwners.filter(({ dataDirs }) => dataDirs.length > 0);
  return owners.length > 0 ? ` of ${owners.map(({ service }) => service).join(' or ')} ${DATA_SOURCES}` : '';
}
