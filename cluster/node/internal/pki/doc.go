// Package pki keeps the certificates of a node valid, and issues certificates to others.
//
// Identity is the node's own certificate and, on a voter, its issuer (an intermediate CA). It opens
// before the network. Authority keeps both and the trust record current, and answers the requests of
// other nodes. docs/reference/certificates.md describes the rules.
package pki
