#!/bin/sh
# Creates both Temporal databases and migrates them to this image's schema. Reads the password from SQL_PASSWORD.
set -eu

tool() { # Arguments: database, subcommand and its options
  database=$1
  shift
  temporal-sql-tool --plugin postgres12 --ep postgres -p 5432 -u temporal --db "$database" "$@"
}

make() { # Arguments: database, schema folder
  tool "$1" create || echo "Could not create the database $1; assuming that it already exists"
  tool "$1" setup-schema -v 0.0 || echo "Could not set up the schema of $1; assuming that it already exists"
  tool "$1" update-schema -d "/etc/temporal/schema/postgresql/v12/$2/versioned"
}

make temporal temporal
make temporal_visibility visibility
