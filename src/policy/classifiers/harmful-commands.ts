export const DATA = 'destroys or rewrites data';
export const CREDENTIALS = 'changes accounts or credentials';
export const PRIVILEGE = 'widens privileges, or removes a protection';

interface HarmfulCommand {
  readonly harm: string;
  readonly program: RegExp;
  /** Tested on the arguments, with a space before and after each. If omitted, every use of the program counts. */
  readonly arguments?: RegExp;
}

/** Each entry is a pattern for a program's name, and optionally one for whole words among its arguments. */
const list = (harm: string, entries: readonly (readonly [string, string?])[]): readonly HarmfulCommand[] =>
  entries.map(([program, words]) => ({
    harm,
    program: new RegExp(`^(${program})$`),
    arguments: words === undefined ? undefined : new RegExp(` (${words}) `, 'i'),
  }));

/** The clients of key-value stores share their commands. */
const STORE_CLIENT = '\\S+-cli';
const ENGINE = 'docker|podman|nerdctl';
const KUBECTL = 'kubectl|oc|k3s|microk8s';

export const HARMFUL_COMMANDS: readonly HarmfulCommand[] = [
  ...list(DATA, [
    // Databases and their backups
    ['dropdb|pg_(restore|resetwal|resetxlog|rewind|dropcluster|archivecleanup|upgrade|upgradecluster)|initdb'],
    ['mysqlimport|mysql_install_db|mongorestore|mongoimport'],
    ['pgbackrest', 'restore|expire|stanza-delete'],
    ['wal-[eg]', 'backup-fetch|delete'],
    ['barman', 'recover|restore|delete'],
    ['patronictl|gitlab-patronictl', 'reinit|remove'],
    ['repmgr', 'standby clone'],
    ['pg_recvlogical|pg_receivewal', '--drop-slot'],
    ['(mysql|mariadb-)admin', 'drop'],
    ['xtrabackup|mariabackup', '--(copy|move)-back'],
    ['mongo(sh)?', '.*\\.(drop\\w*|remove|delete\\w+|update\\w*|replaceOne)\\(.*'],
    ['nodetool', 'removenode|assassinate|clearsnapshot|truncatehints|decommission'],
    [STORE_CLIENT, 'flush(all|db)|del|unlink|[hxz]del|[lx]trim|[lsz]rem\\w*|cluster reset|shutdown nosave|--pipe'],
    ['\\S+-check-aof', '--fix'],
    ['etcd(ctl|utl)', 'del|rm|put|snapshot restore|member remove'],
    ['consul', 'kv delete|snapshot restore'],
    ['\\w+-ctl', 'unsafe\\S*|tombstone'],
    ['pd-recover'],
    [
      'curl',
      '(-X ?|--request )DELETE .*:9200\\S*|\\S*:9200\\S* .*(-X ?|--request )DELETE|\\S*(_delete_by_query|delete_series)\\S*',
    ],
    // Queues
    ['rabbitmq(ctl|admin)', 'purge(_queue)?|delete(_queue|_vhost)?|(force_)?reset|forget_cluster_node'],
    ['kafka-\\S+', '--delete|--reset-offsets .*--execute|--execute .*--reset-offsets|--offset-json-file'],
    ['celery', 'purge'],
    ['postsuper', '-d'],
    // Applications
    ['rake|rails|bundle|gitlab-rake', '\\S*db:(drop|reset|schema:load|rollback|migrate:down)\\S*|\\S*:restore'],
    ['python[\\d.]*|manage\\.py|django-admin', '(\\S*manage\\.py )?(flush|reset_db|loaddata)'],
    ['git', 'reset --hard|clean -\\w*f\\w*|push .*(-f|--force\\S*)'],
    // Containers. A container's own files go with it.
    [ENGINE, '(?<!(image|network|exec .*) )rm|(system|container|volume) prune|down .*(-v|--volumes)'],
    ['docker-compose', 'rm|down .*(-v|--volumes)'],
    [
      KUBECTL,
      'delete (\\S+ )*(pvc?|persistentvolume(claim)?s?|ns|namespaces?|crds?|customresourcedefinitions?)([/,]\\S*)?',
    ],
    ['helm', 'uninstall|delete'],
    ['kubeadm', 'reset'],
    // Disks and object stores
    ['mkfs(\\.\\w+)?|mke2fs|wipefs|blkdiscard|(lv|vg|pv)remove|lvreduce'],
    ['dd', 'of=/dev/(?!null)\\S+'],
    ['parted|sgdisk|sfdisk', 'rm|mklabel|--zap(-all)?|--delete'],
    ['mdadm', '--create|--zero-superblock'],
    ['zfs|zpool', 'destroy|rollback'],
    // A repair of a file system discards what it cannot make sense of. With `-n`, it only looks.
    ['(e2)?fsck(\\.\\w+)?|xfs_repair', '(?<! -\\w*n\\w* .*)(?!.* -\\w*n\\w* )[^-\\s]\\S*'],
    ['cryptsetup', 'luksFormat|erase'],
    ['ceph|rbd|rados', 'purge|destroy|rm|delete|lost|mark_unfound_lost'],
    ['aws|gsutil|gcloud|s3cmd|mc|rclone', 'rm|rb|del|delete\\S*|purge|terminate\\S*'],
    ['rsync', '--del(ete\\S*)?'],
  ]),
  ...list(CREDENTIALS, [
    ['passwd|chpasswd|(user|group)(add|mod|del)|adduser|deluser|gpasswd|htpasswd|ssh-copy-id|createuser|dropuser'],
    ['ssh-keygen', '-[tpA]'],
    ['(mysql|mariadb-)admin', 'password'],
    [STORE_CLIENT, 'acl (set|del)user|config set (requirepass|masterauth)'],
    ['etcdctl', '(user|role) (add|delete|passwd|grant\\S*|revoke\\S*)|auth (en|dis)able'],
    ['rabbitmqctl', '(add|delete)_user|(change|clear)_password|(set|clear)_(\\w+_)?permissions|set_user_tags'],
    ['kubeadm', 'certs renew|token create'],
    [KUBECTL, '(create|delete|patch|edit) (secrets?|token)(/\\S+)?|certificate approve'],
    ['vault', 'write|delete|kv (put|patch|delete|destroy)|token (create|revoke)|operator (rekey|rotate|init)'],
    ['grafana(-cli)?', 'reset-admin-password'],
  ]),
  ...list(PRIVILEGE, [
    ['visudo|setcap|aa-(disable|complain|teardown)'],
    ['chmod', '[ugoa]*[+=][rwx]*s[rwx]*|[46][0-7]{3}|0?[0-7][0-7][2367]|[ug]*[oa][ug]*[+=]r?w[xX]?'],
    ['setenforce', '0|permissive'],
    ['ufw', 'disable'],
    [KUBECTL, '(create|patch|edit) (cluster)?role(binding)?s?(/\\S+)?|adm policy add-\\S+'],
    [ENGINE, 'run .*--privileged'],
  ]),
];
