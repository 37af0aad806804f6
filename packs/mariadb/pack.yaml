description: MariaDB 10.5.9 or later, alone or with replicas
extends: mysql
detects: "^mariadb$"
params: { unit: mariadb, client: mariadb }
