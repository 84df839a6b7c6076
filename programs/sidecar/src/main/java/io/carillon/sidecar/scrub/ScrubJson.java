// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.scrub;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Made when the scrub first has something to keep or to say, since that takes long. */
public final class ScrubJson {
    /** A later version may add fields. */
    private static final ObjectMapper MAPPER = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES).setDefaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
        .setVisibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE).registerModule(newsTypes());

    private ScrubJson() {
    }

    private static SimpleModule newsTypes() {
        return new SimpleModule().registerSubtypes(ScrubNews.class.getPermittedSubclasses());
    }

    public static String write(final Object document) {
        try {
            return MAPPER.writeValueAsString(document);
        } catch (final JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static <T> T read(final String text, final Class<T> type) throws IOException {
        final T value = MAPPER.readValue(text, type);
        if (value == null) {
            throw new IOException("the document is null");
        }
        return value;
    }
}
