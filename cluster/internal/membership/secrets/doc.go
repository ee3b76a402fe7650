// Package secrets reads and writes the secret files of a data directory: the gossip keys, and the
// key that encrypts stored witnesses. Each file has a checksum and mode 0600, and no key is ever
// printed or logged.
package secrets
