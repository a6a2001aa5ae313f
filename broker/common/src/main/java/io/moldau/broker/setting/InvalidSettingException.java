package io.moldau.broker.setting;

import io.moldau.env.UrlSecrets;

/// Thrown if the configuration is invalid or cannot be applied. The message names the setting, its
/// value and the valid values, and is meant to be printed without a stack trace.
public final class InvalidSettingException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InvalidSettingException(String message) {
        super(UrlSecrets.hide(message));
    }
}
