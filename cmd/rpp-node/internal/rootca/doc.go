// Package rootca implements 'rpp-node root', which shows the sealed root CA, signs intermediate CAs
// with it and replaces it. Other commands use it to read a sealed root and its passphrase.
package rootca
