/** Medic's own folder in its view of a container (see enter-script.ts). It does not exist in the container itself. */
const OWN_FOLDER = '/.medic';

/** Paths in the view of a container. */
export const VIEW = {
  folder: OWN_FOLDER,
  journal: `${OWN_FOLDER}/journal`,
  /** Contains the PID of the container's main process, as the machine sees it. Missing if the container is stopped. */
  pidFile: `${OWN_FOLDER}/pid`,
  /** Lists the container's paths that the view exposes, one per line. Includes `/` if the image could be mounted. */
  shownFile: `${OWN_FOLDER}/shown`,
} as const;

/** The folder on the engine's machine that keeps the journal of each container, under the container's name. */
export const STATE_FOLDER = '/var/lib/medic-containers';

/** The paths in the view that come from the engine's machine, because its programs need them. */
export const MACHINE_FOLDERS = [
  ...['bin', 'sbin', 'lib', 'lib64'].flatMap((name) => [`/${name}`, `/usr/${name}`]),
  '/usr/libexec',
  '/etc/alternatives',
];

/** The container's files that the view replaces, because they would make the machine's programs load other code. */
export const MASKED_FILES = ['/etc/ld.so.preload', '/etc/ld.so.cache', '/etc/nsswitch.conf', '/etc/sudo.conf'];

/** A bash `case` pattern for the paths that do not show the container's own files. */
export const NOT_SHOWN_PATTERN = [
  ...[...MACHINE_FOLDERS, '/proc', '/sys', '/dev', OWN_FOLDER].flatMap((folder) => [folder, `${folder}/*`]),
  ...MASKED_FILES,
].join(' | ');
