// Package identity implements authentication and authorisation in a cluster: the cluster's
// certificate authority (CA), certificates and their renewal, join tokens, and the permission table.
//
// The command line creates the root CA, and voters issue certificates. Package transport verifies
// them in every handshake, and the API calls Allow before it runs a call.
//
// Invariants:
//
//   - An identity is a URI, rpp://<cluster>/<role>/<id>, that the CA assigns. DNS names, addresses
//     and common names are ignored. A certificate request contributes only its public key.
//   - An ID is the BLAKE3-256 digest of the public key's SPKI. Renewal keeps the key, and the ID
//     in a certificate is always checked against the certificate's key.
//   - Every key is an Ed25519 key. These keys are small, there is only one algorithm to support,
//     and signing needs no random nonce whose reuse could leak the key. P-256 would allow hardware
//     tokens and browsers, but a browser connects through a separate gateway.
//   - An action that is not in the permission table is denied.
//   - Secrets print as [redacted] with every formatting verb, and private files have mode 0600.
//   - The size of every input is checked before it is parsed (limits.go).
//
// The clock, randomness and disk are injected. The only goroutine belongs to the Keeper, and runs
// from Start to Close.
package identity
