// Package misuse counts the mistakes that promised packages tolerate, so that tests can require that we make none.
package misuse
