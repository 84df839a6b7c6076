// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import io.carillon.endpoint.protocol.ServerStatus;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the text of a statement into tokens, as the server does. Comments that execute are part of the text.
 *
 * <p>A server executes {@code /*!50701 ...} or {@code /*M!100500 ...} only if it is new enough, and of the right kind. Which it is, nobody
 * asks here: {@link #hasOptional} says that there was such a comment, and {@link #isDoubtful} that the rest of the text depends on it.
 */
final class SqlTokens {
    /** Any other token is a character, and its number is the character's. */
    static final int END = 0;
    static final int WORD = 1;
    /** A name in quotes. */
    static final int NAME = 2;
    static final int STRING = 3;
    static final int NUMBER = 4;
    /** {@code @name}. */
    static final int VARIABLE = 5;
    /** {@code @@}; the name follows. */
    static final int SYSTEM = 6;
    /** {@code :=}. */
    static final int ASSIGN = 7;

    /** More of a text is not looked at. */
    static final int LIMIT = (1 << 20) - 2;

    private static final int STATUS_NO_BACKSLASH_ESCAPES = 0x0200;
    private static final int STATUS_ANSI_QUOTES = 0x8000;

    /** MariaDB executes comments of MySQL up to this version only, and no server of today is older. */
    private static final int NOT_EVERYWHERE = 50_700;
    /** The oldest server of MySQL that the plugin knows. */
    private static final int IN_EVERY_MYSQL = 80_027;
    /** Written where the text is for no server at all. */
    private static final int NOWHERE = 990_000;

    private static final byte[] NO_REPLAY = {'c', 'a', 'r', 'i', 'l', 'l', 'o', 'n', ':'};
    private static final byte[] NO_REPLAY_VALUE = {'n', 'o', 'r', 'e', 'p', 'l', 'a', 'y'};

    private static final SqlWords<Boolean> SCHEMAS = new SqlWords<>(
        Map.of("information_schema", true, "performance_schema", true, "mysql", true, "sys", true));

    private static final byte SPACE = 1;
    private static final byte LETTER = 2;
    private static final byte DIGIT = 3;
    private static final byte QUOTE = 4;
    /** May be more than itself. */
    private static final byte SPECIAL = 5;
    private static final byte[] KINDS = kinds();

    private byte[] text = new byte[4096];
    private int end;
    private int at;
    private int from;
    private int to;
    private boolean backslashes;
    private boolean ansiQuotes;
    private boolean isOfMysql;
    private SqlEncoding encoding = SqlEncoding.ASCII_SAFE;

    /** Within a comment that executes. */
    private boolean inCode;
    /** Where that ends for a server that does not execute it; 0: all do. */
    private int optionalEnd;
    private boolean hasOptional;
    private boolean doubtful;
    private boolean noReplay;
    /** SQL mode and character set may be others than {@link #read} was told. */
    private boolean quotingUnknown;

    private int marked;
    private boolean markedInCode;
    private int markedOptionalEnd;

    private static byte[] kinds() {
        final byte[] kinds = new byte[256];
        Arrays.fill(kinds, 0, ' ' + 1, SPACE); // no server takes most of these; tokens begin behind them, to be safe
        kinds[0x7F] = SPACE;
        Arrays.fill(kinds, 0x80, 0x100, LETTER);
        Arrays.fill(kinds, 'a', 'z' + 1, LETTER);
        Arrays.fill(kinds, 'A', 'Z' + 1, LETTER);
        Arrays.fill(kinds, '0', '9' + 1, DIGIT);
        kinds['_'] = LETTER;
        kinds['$'] = LETTER;
        kinds[0xA0] = SPACE; // in most character sets of one byte
        kinds[0xFF] = SPACE; // in cp852 and cp866
        kinds['\''] = QUOTE;
        kinds['"'] = QUOTE;
        kinds['`'] = QUOTE;
        for (final char special : "\0/*-#:@".toCharArray()) {
            kinds[special] = SPECIAL;
        }
        return kinds;
    }

    /** Begins with another text, of which it keeps a copy. */
    void read(final ByteBuf source, final int index, final int length, final int serverStatus, final int charset) {
        makeRoom(length);
        source.getBytes(index, text, 0, end);
        begin(length, serverStatus, charset);
    }

    /** The same for a text that goes from {@code index} to the end of {@code source}. */
    void read(final byte[] source, final int index, final int serverStatus, final int charset) {
        makeRoom(source.length - index);
        System.arraycopy(source, index, text, 0, end);
        begin(source.length - index, serverStatus, charset);
    }

    private void makeRoom(final int length) {
        end = Math.min(length, LIMIT);
        if (text.length < end + 2) {
            text = new byte[Integer.highestOneBit(end + 1) * 2];
        }
    }

    private void begin(final int length, final int serverStatus, final int charset) {
        while (end > 0 && (text[end - 1] == ';' || KINDS[text[end - 1] & 0xFF] == SPACE && text[end - 1] > 0)) {
            end--; // as the server does, so that any semicolon has something behind it
        }
        text[end] = 0;
        at = 0;
        backslashes = (serverStatus & STATUS_NO_BACKSLASH_ESCAPES) == 0;
        ansiQuotes = (serverStatus & STATUS_ANSI_QUOTES) != 0;
        isOfMysql = (serverStatus & ServerStatus.OF_MYSQL) != 0;
        encoding = SqlEncoding.of(charset);
        inCode = false;
        optionalEnd = 0;
        hasOptional = false;
        doubtful = length > LIMIT;
        noReplay = false;
        quotingUnknown = false;
    }

    int next() {
        while (true) {
            final int first = text[at] & 0xFF;
            switch (KINDS[first]) {
                case SPACE -> {
                    if (first > 0x7F && isPair(at)) {
                        return word(first);
                    }
                    at++;
                }
                case LETTER, DIGIT -> {
                    return word(first);
                }
                case QUOTE -> {
                    return quoted((byte) first);
                }
                case SPECIAL -> {
                    final int token = special(first);
                    if (token >= 0) {
                        return token;
                    }
                }
                default -> {
                    at++;
                    return first;
                }
            }
        }
    }

    private int word(final int first) {
        from = at;
        if (encoding == SqlEncoding.ASCII_SAFE) {
            int last = at + 1;
            while (isInWord(text[last])) {
                last++;
            }
            at = last;
        } else {
            while (at < end && (isPair(at) || isInWord(text[at]))) {
                at += isPair(at) ? 2 : 1;
            }
        }
        to = at;
        return KINDS[first] == DIGIT && isNumber() ? NUMBER : WORD;
    }

    private static boolean isInWord(final byte character) {
        final byte kind = KINDS[character & 0xFF];
        return kind == LETTER || kind == DIGIT;
    }

    private boolean isPair(final int index) {
        return text[index] < 0 && index + 1 < end && encoding.isPair(text[index] & 0xFF, text[index + 1] & 0xFF);
    }

    /** Else it is a name that begins with a digit. */
    private boolean isNumber() {
        if (text[from] == '0' && to - from > 2 && (text[from + 1] == 'x' || text[from + 1] == 'b')) {
            return true;
        }
        for (int i = from; i < to; i++) {
            if (KINDS[text[i] & 0xFF] != DIGIT) {
                return false;
            }
        }
        return true;
    }

    private int quoted(final byte quote) {
        final boolean isName = quote == '`' || quote == '"' && ansiQuotes;
        from = at + 1;
        at = behindQuoted(from, quote, backslashes && !isName);
        to = Math.max(from, at - 1);
        doubtful |= quotingUnknown && quote == '"';
        return isName ? NAME : STRING;
    }

    /** Where the text goes on behind the closing quote, or its end. */
    private int behindQuoted(final int begin, final byte quote, final boolean escapes) {
        final byte[] text = this.text;
        final boolean hasPairs = encoding != SqlEncoding.ASCII_SAFE;
        int index = begin;
        while (index < end) {
            final byte character = text[index];
            if (character == quote) {
                if (text[index + 1] != quote) {
                    return index + 1;
                }
                index += 2;
            } else if (character == '\\') {
                doubtful |= quotingUnknown;
                index += escapes ? 2 : 1; // the server skips a byte, be it half of a character
            } else {
                index += hasPairs && isPair(index) ? 2 : 1;
            }
        }
        return end;
    }

    /** A token, or -1 where it was none. */
    private int special(final int first) {
        final byte second = at < end ? text[at + 1] : 0;
        switch (first) {
            case 0 -> {
                if (at >= end) {
                    doubtful |= optionalEnd != 0;
                    return END;
                }
            }
            case '/' -> {
                if (second == '*') {
                    comment(at + 2);
                    return -1;
                }
            }
            case '*' -> {
                if (second == '/' && inCode) {
                    at += 2;
                    doubtful |= optionalEnd != 0 && optionalEnd != at;
                    inCode = false;
                    optionalEnd = 0;
                    return -1;
                }
            }
            case '-' -> {
                if (second == '-' && at + 2 <= end && (text[at + 2] >= 0 && text[at + 2] <= ' ' || text[at + 2] == 0x7F)) {
                    line();
                    return -1;
                }
            }
            case '#' -> {
                line();
                return -1;
            }
            case ':' -> {
                if (second == '=') {
                    at += 2;
                    return ASSIGN;
                }
            }
            default -> {
                return variable(second);
            }
        }
        at++;
        return first == 0 ? ' ' : first;
    }

    /** Skips a comment until the end of its line. */
    private void line() {
        while (text[at] != '\n' && text[at] != 0) {
            at++;
        }
    }

    private int variable(final byte second) {
        at++;
        if (second == '@') {
            at++;
            return SYSTEM;
        }
        if (KINDS[second & 0xFF] == QUOTE) {
            quoted(second);
        } else {
            while (isInWord(text[at]) || text[at] == '.') {
                at++;
            }
        }
        return VARIABLE;
    }

    /** {@code begin} is behind the asterisk. */
    private void comment(final int begin) {
        final boolean ofMariaDb = text[begin] == 'M' && text[begin + 1] == '!' && !isOfMysql;
        if (text[begin] != '!' && !ofMariaDb) {
            noReplay |= saysNoReplay(begin);
            at = behindComment(begin, false);
            return;
        }
        at = begin + (ofMariaDb ? 2 : 1);
        int digits = 0;
        int version = 0;
        while (digits < 6 && KINDS[text[at + digits] & 0xFF] == DIGIT) {
            version = version * 10 + text[at + digits] - '0';
            digits++;
        }
        if (digits < 5) {
            version = 0;
        } else {
            at += digits;
        }
        doubtful |= isOfMysql && digits == 6; // older servers read five digits, and take the sixth for text
        if (version >= NOWHERE) {
            at = behindComment(at, true);
            return;
        }
        doubtful |= inCode; // one within another: servers differ
        if ((ofMariaDb || (isOfMysql ? version > IN_EVERY_MYSQL : version >= NOT_EVERYWHERE)) && !doubtful) {
            optionalEnd = behindComment(at, true);
            hasOptional = true;
        }
        inCode = true;
    }

    /** Where the text goes on, or its end. {@code nests}: the comment may have one within. */
    private int behindComment(final int begin, final boolean nests) {
        int index = begin;
        while (index < end) {
            if (text[index] == '*' && text[index + 1] == '/') {
                return index + 2;
            }
            index = nests && text[index] == '/' && text[index + 1] == '*' ? behindComment(index + 2, false) : index + 1;
        }
        return end;
    }

    private boolean saysNoReplay(final int begin) {
        final int name = behindSpace(begin);
        if (!has(name, NO_REPLAY)) {
            return false;
        }
        final int value = behindSpace(name + NO_REPLAY.length);
        return has(value, NO_REPLAY_VALUE) && !isInWord(text[value + NO_REPLAY_VALUE.length]);
    }

    private boolean has(final int index, final byte[] word) {
        return index + word.length <= end && SqlWords.matches(word, text, index, word.length);
    }

    private int behindSpace(final int begin) {
        int index = begin;
        while (KINDS[text[index] & 0xFF] == SPACE) {
            index++;
        }
        return index;
    }

    /** The next character that is not white space; 0 at the end. */
    byte peek() {
        return text[behindSpace(at)];
    }

    /** Tells whether the parenthesis that was read has an argument behind it, and not perhaps only a comment. */
    boolean hasArgument() {
        final byte next = peek();
        return isInWord(next) || KINDS[next & 0xFF] == QUOTE;
    }

    /** Tells whether the last word may be given a value other than 0, {@code OFF} and {@code FALSE}. */
    boolean isSwitchedOn() {
        int index = behindSpace(at);
        index += text[index] == ':' ? 1 : 0;
        if (text[index] != '=') {
            return text[index] == '/' || text[index] == '-' || text[index] == '#'; // a comment before the value
        }
        final int value = behindSpace(index + 1);
        int behind = value;
        while (isInWord(text[behind])) {
            behind++;
        }
        final SqlKeyword word = SqlKeyword.find(text, value, behind);
        final boolean isOff = behind == value + 1 && text[value] == '0' || word == SqlKeyword.OFF || word == SqlKeyword.FALSE;
        return !isOff || "\0,;/-#*".indexOf(text[behindSpace(behind)]) < 0; // the end, a comment, or what leaves 0 as it is
    }

    /** Tells whether the last word says how the string behind it is written, as in {@code x'4D'} and {@code _utf8'a'}. */
    boolean isStringPrefix() {
        return text[from] == '_' || to == from + 1 && "xXbBnN".indexOf(text[from]) >= 0;
    }

    /** Tells whether the last word or name is a schema that each server has for itself. */
    boolean isServersSchema() {
        return SCHEMAS.find(text, from, to) != null;
    }

    /** What the last word is, or the content of the last name. */
    SqlKeyword keyword() {
        return SqlKeyword.find(text, from, to);
    }

    /** Which function the last word or name is; null: none of the server's. */
    @Nullable SqlFunction function() {
        return SqlFunction.find(text, from, to, isOfMysql);
    }

    /** Tells whether the identifier from {@code begin} to {@code behind} is a function of the server. */
    boolean isFunction(final int begin, final int behind) {
        return SqlFunction.find(text, begin, behind, isOfMysql) != null;
    }

    boolean isOfMysql() {
        return isOfMysql;
    }

    /** What the last word means among {@code words}; null: nothing. */
    <T> @Nullable T find(final SqlWords<T> words) {
        return words.find(text, from, to);
    }

    /** The hash that {@link SqlName#key} takes for the identifier from {@code begin} to {@code behind}. */
    long hash(final int begin, final int behind) {
        return SqlName.hash(text, begin, behind);
    }

    /** Where the last word, number, name or string begins, without its quotes. */
    int from() {
        return from;
    }

    int to() {
        return to;
    }

    /** Where the text goes on behind the last token. */
    int position() {
        return Math.min(at, end);
    }

    /** The last word, number, name or string as a text, with a character for each byte. */
    String content() {
        return new String(text, from, to - from, StandardCharsets.ISO_8859_1);
    }

    byte byteAt(final int index) {
        return text[index];
    }

    /** Remembers the place for {@link #reset}. */
    void mark() {
        marked = at;
        markedInCode = inCode;
        markedOptionalEnd = optionalEnd;
    }

    void reset() {
        at = marked;
        inCode = markedInCode;
        optionalEnd = markedOptionalEnd;
    }

    /** Gives up: the next token is the end. */
    void skipAll() {
        at = end;
    }

    /** From here on SQL mode and character set may be others than at the beginning. */
    void quotingChanges() {
        quotingUnknown = true;
    }

    /** Tells whether the last token is in a comment that not all servers execute. */
    boolean isOptional() {
        return optionalEnd != 0;
    }

    boolean hasOptional() {
        return hasOptional;
    }

    /** Tells whether tokens may be others than those that the server sees, or more. */
    boolean isDoubtful() {
        return doubtful;
    }

    boolean saysNoReplay() {
        return noReplay;
    }
}
