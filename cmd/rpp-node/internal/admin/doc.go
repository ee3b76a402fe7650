// Package admin implements 'rpp-node cluster' and 'rpp-node renew': status, members, join tokens,
// dual control, quarantine, finalising an upgrade, and renewing a user's certificate. Package
// backup implements the subcommands backup and restore.
package admin
