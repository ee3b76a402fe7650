//go:build !amd64

package bytehash

func withEachSHA256(f func(suffix string)) { f("") }
