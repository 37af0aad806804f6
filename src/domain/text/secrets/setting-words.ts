const toSet = (words: string): ReadonlySet<string> => new Set(words.trim().split(/\s+/));

/** Values that turn something on or off. They are shown even under a name such as `PasswordAuthentication`. */
export const SWITCHES =
  toSet(`0 1 true false yes no on off none null nil enable enabled disable disabled auto always never
  required optional`);

/** A name with one of these has a number as its value. */
export const QUANTITIES =
  toSet(`port ports listen size max min maximum minimum limit timeout interval count length len ttl
  bytes kb mb ms sec secs seconds milliseconds days delay period lifetime age retries threads workers connections clients
  buffer buffers backlog memory mem rate weight priority metric mtu uid gid id as asn bgp vlan serial seqno offset threshold
  time expire expiry retention keepalive nofile depth`);

/** A name that ends in one of these has the name of something as its value. */
export const NAME_LABELS =
  toSet(`host hosts hostname server servers address addr domain realm user username group owner name
  dbname database db schema table driver backend engine type mode method level loglevel policy format interface interfaces
  device dev module modules plugin plugins charset encoding locale timezone protocol proto
  scheme algorithm cipher ciphers version id uid uuid facility role region zone bucket queue topic provider strategy`);

/**
 * The words that settings are made of. A word that is missing here is only hidden needlessly, but one that is here is shown
 * where a password could stand. So leave out what people and packages use as passwords, such as `admin`, `root`, `guest`,
 * `test`, `public`, `private`, `default`, `master` and the names of databases.
 */
export const SETTING_WORDS: ReadonlySet<string> = new Set([
  ...SWITCHES,
  ...QUANTITIES,
  ...NAME_LABELS,
  // Choices, levels and states.
  ...toSet(`all any both each every only other same own full half partial minimal normal standard strict relaxed loose soft hard
    high low medium fast slow lazy eager safe force forced manual automatic static dynamic local remote global internal external
    allow allowed deny denied permit prohibit accept reject drop block ignore refuse skip warn warning error err errors fatal
    panic crit critical alert emerg notice info debug verbose trace quiet silent active passive inactive idle up down start
    stop restart reload startup shutdown boot pause resume primary secondary replica standby slave backup leader follower peer
    peers member candidate production staging development prefer preferred require requires requisite sufficient demand try
    may must verify unlimited infinity infinite unset empty read write readonly rw ro append sync async fsync fdatasync flush
    direct immediate deferred failure success fail failed abort continue return retry once daily weekly monthly yearly hourly
    everysec noeviction allkeys volatile lru lfu random roundrobin round robin leastconn least first last next hash mixed row
    statement logical physical hot cold simple forking oneshot notify exec inherit defaults custom native legacy compat shared
    exclusive persistent persist permanent temporary transient plain text binary raw basic digest anonymous trust ident
    informational warnings terse latest earliest oldest newest current committed uncommitted repeatable serializable subtree
    onelevel hashed encrypted insecure optimistic pessimistic adaptive sequential buffered unbuffered combined common extended
    in out to from for with without and or not if then else elif fi end do done case esac by at of per via before after`),
  // Protocols, formats and algorithms.
  ...toSet(`ip ipv4 ipv6 inet inet4 inet6 tcp tcp4 tcp6 udp udp4 udp6 icmp sctp unix http https http2 h2 grpc ws ftp ftps sftp ssh
    smtp smtps lmtp imap imaps pop3 pop3s ldap ldaps dns dhcp dhcp4 dhcp6 ntp snmp nfs cifs smb sip rtp amqp mqtt ospf vrrp tun
    tap eth ens lo br bond bridge ethernet ssl tls starttls sasl gssapi pam krb5 chap pap eap wpa scram cram crypt md5 sha
    sha1 sha256 sha384 sha512 aes aes128 aes256 gcm cbc ctr rsa ecdsa ecdhe dhe ed25519 hmac x509 pem der json yaml xml csv html
    ini sql sqlite sqlite3 pgsql odbc innodb utf utf8 ascii latin1 utc gmt posix gzip zstd lz4 lzo xz snappy zlib ext4 xfs tmpfs
    epoll poll select mmap systemd syslog journal journald stdout stderr stdin console localhost loopback nobody nogroup www
    daemon usr sbin opt srv etc mnt get post put head delete options patch unicast multicast broadcast anull enull chacha20 poly1305 3des rc4 prime256v1 secp384r1 hex base64 iso`),
  // What settings are about.
  ...toSet(`account acl action add agent alias aliases announce api app application archive area args attribute attributes
    audit auth authentication authorization balance base bin bind body ca cache capacity cert certificate certificates certs chain change channel
    check checkpoint child children class clean cleanup client close cluster cn command commit comment compress compression conf
    config configuration conn connect connection content context control copy core cpu create cron data date dc define
    description dest destination dir directory directive disk dn dump echo element email encrypt encryption entry env environment event events
    exclude execute exit export extension extensions failover fallback family field file filename files filter flag flags folder forward
    forwarding frontend gateway groups handler header headers health heartbeat hide history home hook hostnames image import include includedir
    index init initial input install instance io item job keep kernel key keys label lang language lease lib line link list
    listener load location lock log logfile logging logs lookup loop mail mailbox main mymaster maintenance management map mapping mask
    match message messages metrics mod monitor mount multi nameserver nameservers namespace nat neighbor net netmask network
    new node nodes notification num number object open option order origin ou output packet page parallel param parameter
    parent part path pattern permission permissions php pid pidfile ping pipe pool prefix preload print proc process processes
    profile program property protected proxy pubsub publish push query quorum quota range receive record recovery recursion redirect
    refresh register relay release rename replace replication report request requests reset resolve resolver resource response
    restore reverse rewrite rotate route router routes routing rule rules run runtime save scan schedule scope script scripts search
    section secure security send sender sentinel service services session set setting settings share shell site slot slots
    snapshot sock socket source spool src stat state stats status storage store stream string sub syncs subject subnet suffix swap
    sys system tag target task temp template tmp track transaction transfer transport tunnel umask unit update upload upstream
    uri url usage use users value var verb vhost view virtual volume wait wal watch web window work worker`),
]);

/** Splits a name in any style, such as `maxClients`, `LDAPBindDN` or `ssl.key-file`, into words in lower case. */
export const splitWords = (name: string): readonly string[] =>
  name
    .replace(/([a-z\d])([A-Z])|([A-Z])([A-Z][a-z])/g, '$1$3 $2$4')
    .toLowerCase()
    .match(/[a-z\d]+/g) ?? [];
