// Package misuse counts the mistakes that public functions tolerate, so that tests can require that we make none.
package misuse
