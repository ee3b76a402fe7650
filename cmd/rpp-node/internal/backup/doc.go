// Package backup implements 'rpp-node cluster backup' and 'rpp-node cluster restore', and opens
// backup files for 'rpp-node recover'.
package backup
