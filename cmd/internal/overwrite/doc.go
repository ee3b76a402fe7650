// Package overwrite keeps a command of rpp-node or simnet from writing over one of its inputs, and
// from writing two outputs to one file. It compares files instead of names, so it also recognises
// symbolic links, hard links, other spellings of a path, and redirected standard streams.
package overwrite
