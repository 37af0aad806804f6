/** Exists only in the "view", Medic's private mount of a container's files (see enter-script.ts). */
const OWN_FOLDER = '/.medic';

/** Paths inside the "view", Medic's private mount of a container's files. */
export const VIEW = {
  folder: OWN_FOLDER,
  journal: `${OWN_FOLDER}/journal`,
  /** Contains the PID of the container's main process, as the machine sees it. Missing if the container is stopped. */
  pidFile: `${OWN_FOLDER}/pid`,
  /** Lists the container paths visible in the view, one per line. Includes `/` if the image could be mounted. */
  shownFile: `${OWN_FOLDER}/shown`,
  /** Runs a command on the machine. It is not on the `PATH`. */
  outside: `${OWN_FOLDER}/outside`,
} as const;

/** The folder on the Docker or Podman machine where Medic records the steps that it ran, by container name. */
export const STATE_FOLDER = '/var/lib/medic-containers';

/** The machine's programs run in the view and need these directories, so they replace the container's own. */
export const MACHINE_FOLDERS = [
  ...['bin', 'sbin', 'lib', 'lib64'].flatMap((name) => [`/${name}`, `/usr/${name}`]),
  '/usr/libexec',
  '/etc/alternatives',
];

/** Hidden in the view, because they would change which libraries the machine's programs load there. */
export const MASKED_FILES = ['/etc/ld.so.preload', '/etc/ld.so.cache', '/etc/nsswitch.conf', '/etc/sudo.conf'];

/** A bash `case` pattern for the paths at which the view does not show the container's own files. */
export const NOT_SHOWN_PATTERN = [
  ...[...MACHINE_FOLDERS, '/proc', '/sys', '/dev', OWN_FOLDER].flatMap((folder) => [folder, `${folder}/*`]),
  ...MASKED_FILES,
].join(' | ');
