// Package largecircuit lets commands use a definition file with gigabytes of preprocessed values. It maps the file
// instead of reading it, and computes a missing commitment only once.
package largecircuit
