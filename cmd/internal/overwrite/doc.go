// Package overwrite keeps a command of rpp-node or simnet from destroying a user's file.
//
// An output never replaces one of the command's inputs, or another output. The check compares files instead of names, so
// it also recognises symbolic links, hard links, other spellings of a path, and redirected standard streams. An output
// replaces any other file only if that file is of the output's Kind, or with --overwrite.
package overwrite
