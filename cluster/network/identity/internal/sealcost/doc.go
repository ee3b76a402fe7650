// Package sealcost holds the Argon2id parameters with which package identity seals a root CA.
// It is a package of its own so that cluster/network/identity/identitytest can lower the parameters in a
// test binary, and no package outside cluster/network/identity can.
package sealcost
