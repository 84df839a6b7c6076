# Off: what this code does on purpose (recursion, vfork, & without short circuit, padding, names of a server's functions in tests), C11's
# bounds-checked functions in place of memcpy and snprintf, and what clang-tidy 14 reports wrongly (va_list, sizeof *pointers).
# Off as well, of the checks that clang-tidy 19 has and 14 has not: headers that include others, pointers to pointers as void *,
# assignments and increments within conditions, and zero as "none" in an enum.
Checks: >
  -*,clang-diagnostic-*,clang-analyzer-*,bugprone-*,misc-*,performance-*,
  -misc-no-recursion,-clang-analyzer-unix.Vfork,-clang-analyzer-security.insecureAPI.vfork,-clang-diagnostic-bitwise-instead-of-logical,
  -bugprone-reserved-identifier,-bugprone-easily-swappable-parameters,-performance-no-int-to-ptr,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling,-clang-analyzer-valist.Uninitialized,-bugprone-sizeof-expression,
  -clang-analyzer-optin.performance.Padding,
  -misc-include-cleaner,-bugprone-multi-level-implicit-pointer-conversion,-bugprone-assignment-in-if-condition,
  -bugprone-inc-dec-in-conditions,-clang-analyzer-optin.core.EnumCastOutOfRange
WarningsAsErrors: '*'
