// Package keycmd implements 'rpp-node keys', which derives, lists, shows, verifies, rotates and
// removes proving and verifying keys, and writes their manifest. Other commands use it to load a
// key from a key directory.
package keycmd
