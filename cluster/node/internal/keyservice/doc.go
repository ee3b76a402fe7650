// Package keyservice implements KeyService on the leader: it derives and registers proving keys,
// rotates their epochs, reports which node holds which key, and registers the keys of validators.
// Package keys stores and fetches the proving keys on each node.
package keyservice
