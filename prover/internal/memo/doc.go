// Package memo remembers the recent results of a function that always gives the same result for the same key.
package memo
