// Package crash keeps the memory of a process out of its crash reports.
//
// The Go runtime prints arguments, registers, fault addresses and hex dumps, and the message of a
// panic can contain an operand. Each of these can be a cell of a witness, a mask or a key. A
// redacted report has only the cause, without its numbers, and the functions, files and lines.
//
// The program calls Protect first, which covers everything that the runtime prints. Code that
// recovers from a panic passes the value and the stack trace through Redact.
package crash
