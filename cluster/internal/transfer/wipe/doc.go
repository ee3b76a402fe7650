// Package wipe overwrites the secrets in a decoded request, so that a voter's memory does not keep the witness of a
// hiding proof after the voter has stored or refused it.
package wipe
