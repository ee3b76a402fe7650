// Replaces the C library's getrandom if the library is preloaded. A replay of a hiding proof needs the recorded masks.
#include "library.h"

EXPORT ssize_t getrandom(void *buffer, size_t bytes, [[maybe_unused]] unsigned flags) {
  for (size_t i = 0; i < bytes; i++) ((u8 *)buffer)[i] = i;
  return bytes;
}
